// Two-phase commit with presumed abort and cooperative termination. n1 coordinates three transactions.
//   peerForgetsAbort  a participant that has not voted tells a peer "aborted", but does not abort itself
//   ackCount          the coordinator counts acknowledgments, not their senders, before it forgets a commit
//   answerBeforeSync  the coordinator answers inquiries from a commit record that is not yet durable
const TRANSACTIONS = 3;

module.exports = ({ fields: { counter, boolean, oneOf } }) => ({
  name: 'commit',
  ownsNode: true,
  parameters: {
    bug: {
      what: 'Bug.',
      kind: 'word',
      default: 'none',
      words: ['none', 'peerForgetsAbort', 'ackCount', 'answerBeforeSync'],
    },
  },
  messages: {
    prepare: { fields: { id: counter } },
    vote: { fields: { id: counter, yes: boolean } },
    outcome: { fields: { id: counter, commit: boolean } },
    done: { fields: { id: counter } },
    inquire: { fields: { id: counter } },
  },
  records: {
    status: { fields: { id: counter, status: oneOf('prepared', 'committed', 'aborted', 'ended') } },
  },
  create(host, { nodes, bug }) {
    const durable = Object.fromEntries(host.disk.recovered.map(({ id, status }) => [id, status]));
    const writing = new Set();
    function write(id, status, then) {
      writing.add(id);
      host.disk.append({ kind: 'status', id, status });
      host.disk.sync(() => {
        writing.delete(id);
        durable[id] = status;
        then?.();
      });
    }
    const peers = nodes.filter((node) => node !== host.self);
    const onMessage = (host.self === 1 ? coordinator : participant)({
      host,
      peers,
      bug,
      durable,
      writing,
      write,
    });
    return { onMessage, inspect: () => durable };
  },
  invariants: {
    atomic(nodes, { memory }) {
      for (const [name, durable] of nodes)
        for (const [id, status] of Object.entries(durable)) {
          if (status !== 'committed' && status !== 'aborted') continue;
          const first = (memory[id] ??= { name, status });
          if (first.status !== status)
            return `${first.name} ${first.status} transaction ${id}, but ${name} ${status} it`;
        }
      return true;
    },
  },
  tolerates: [
    'loss',
    'delay',
    'duplicate',
    'reorder',
    'partition',
    'pause',
    'crash',
    'restart',
    'power-failure',
    'slow-disk',
  ],
});

function coordinator({ host, peers, bug, durable, writing, write }) {
  const votes = new Map();
  const acks = new Map();
  function begin(number) {
    const id = 10 * host.boot + number;
    votes.set(id, new Set());
    for (const peer of peers) host.send(peer, { kind: 'prepare', id });
    host.setTimer(300, () => abort(id));
    if (number < TRANSACTIONS) host.setTimer(600, () => begin(number + 1));
  }
  function abort(id) {
    if (votes.delete(id))
      for (const peer of peers) host.send(peer, { kind: 'outcome', id, commit: false });
  }
  function announce(id) {
    if (durable[id] !== 'committed') return;
    if (!acks.has(id)) acks.set(id, []);
    for (const peer of peers)
      if (!acks.get(id).includes(peer)) host.send(peer, { kind: 'outcome', id, commit: true });
    host.setTimer(100, () => announce(id));
  }
  Object.keys(durable).map(Number).forEach(announce);
  host.setTimer(50, () => begin(1));
  return (from, { kind, id, yes }) => {
    if (kind === 'vote') {
      if (!yes) return abort(id);
      if (votes.get(id)?.add(from).size !== peers.length) return;
      votes.delete(id);
      write(id, 'committed', () => announce(id));
    } else if (kind === 'done') {
      if (durable[id] !== 'committed' || writing.has(id)) return;
      const senders = acks.get(id);
      if (bug === 'ackCount' || !senders.includes(from)) senders.push(from);
      if (senders.length === peers.length) write(id, 'ended');
    } else if (kind === 'inquire' && !votes.has(id)) {
      if (writing.has(id) && bug !== 'answerBeforeSync') return;
      host.send(from, {
        kind: 'outcome',
        id,
        commit: writing.has(id) || durable[id] === 'committed',
      });
    }
  };
}

function participant({ host, peers, bug, durable, writing, write }) {
  function inquire(id) {
    if (durable[id] !== 'prepared') return;
    for (const peer of peers) host.send(peer, { kind: 'inquire', id });
    host.setTimer(150, () => inquire(id));
  }
  Object.keys(durable).map(Number).forEach(inquire);
  return (from, { kind, id, commit }) => {
    if (writing.has(id)) return;
    const status = durable[id];
    if (kind === 'prepare') {
      const vote = () => host.send(1, { kind: 'vote', id, yes: durable[id] !== 'aborted' });
      if (status) return vote();
      write(id, 'prepared', () => {
        vote();
        host.setTimer(150, () => inquire(id));
      });
    } else if (kind === 'outcome') {
      const acknowledge = () => commit && host.send(1, { kind: 'done', id });
      if (status === 'committed' || status === 'aborted') acknowledge();
      else write(id, commit ? 'committed' : 'aborted', acknowledge);
    } else if (kind === 'inquire' && status !== 'prepared') {
      const answer = () => host.send(from, { kind: 'outcome', id, commit: status === 'committed' });
      if (status || bug === 'peerForgetsAbort') answer();
      else write(id, 'aborted', answer);
    }
  };
}
