// Single-decree Paxos. Every node proposes until it has seen a value chosen.
//   acceptKeepsPromise  accepting does not raise the promise
//   ballotReuse         the proposer forgets its last ballot in a restart
//   countDuplicates     promises are counted, not their senders
//   stalePromise        a promise for an earlier ballot counts for the current one
//   promiseUnsynced     the promise is sent before it is durable
module.exports = ({ fields: { counter } }) => ({
  name: 'paxos',
  ownsNode: true,
  parameters: {
    bug: {
      what: 'Bug.',
      kind: 'word',
      default: 'none',
      words: [
        'none',
        'acceptKeepsPromise',
        'ballotReuse',
        'countDuplicates',
        'stalePromise',
        'promiseUnsynced',
      ],
    },
  },
  messages: {
    prepare: { fields: { ballot: counter } },
    promise: { fields: { ballot: counter, voted: counter, value: counter } },
    accept: { fields: { ballot: counter, value: counter } },
    accepted: { fields: { ballot: counter } },
  },
  records: {
    state: { fields: { round: counter, promised: counter, voted: counter, value: counter } },
  },
  events: { chosen: { fields: { ballot: counter, value: counter } } },
  create(host, { nodes, bug }) {
    let { round = 0, promised = 0, voted = 0, value = 0 } = host.disk.recovered.at(-1) ?? {};
    if (bug === 'ballotReuse') round = 0;
    let attempt, decided;
    const majority = (nodes.length >> 1) + 1;
    const all = (m) => nodes.forEach((n) => host.send(n, m));
    const save = (then) => {
      host.disk.append({ kind: 'state', round, promised, voted, value });
      host.disk.sync(then);
    };
    function propose() {
      if (decided) return;
      const ballot = ++round * 10 + host.self;
      attempt = { ballot, promises: [], accepts: new Set() };
      save(() => all({ kind: 'prepare', ballot }));
      host.setTimer(100 + host.random.below(200), propose);
    }
    host.setTimer(1 + host.random.below(200), propose);
    const on = {
      prepare(from, { ballot }) {
        if (ballot <= promised) return;
        promised = ballot;
        const reply = { kind: 'promise', ballot, voted, value };
        if (bug === 'promiseUnsynced') {
          host.send(from, reply);
          save(() => undefined);
        } else save(() => host.send(from, reply));
      },
      promise(from, m) {
        if (!attempt || attempt.value || (m.ballot !== attempt.ballot && bug !== 'stalePromise'))
          return;
        if (bug !== 'countDuplicates' && attempt.promises.some((p) => p.from === from)) return;
        if (attempt.promises.push({ from, ...m }) < majority) return;
        attempt.value =
          attempt.promises.reduce((a, b) => (b.voted > a.voted ? b : a)).value ||
          host.self * 100 + host.boot;
        all({ kind: 'accept', ballot: attempt.ballot, value: attempt.value });
      },
      accept(from, m) {
        if (m.ballot < promised) return;
        if (bug !== 'acceptKeepsPromise') promised = m.ballot;
        voted = m.ballot;
        value = m.value;
        save(() => host.send(from, { kind: 'accepted', ballot: m.ballot }));
      },
      accepted(from, { ballot }) {
        if (decided || ballot !== attempt?.ballot || !attempt.value) return;
        if (attempt.accepts.add(from).size < majority) return;
        decided = attempt.value;
        host.record({ kind: 'chosen', ballot, value: decided });
      },
    };
    return {
      onMessage: (from, m) => on[m.kind](from, m),
      inspect: () => ({ promised, voted, value, decided }),
    };
  },
  invariants: {
    agreement(nodes, { memory }) {
      for (const [name, { decided }] of nodes) {
        if (!decided) continue;
        memory.first ??= { name, decided };
        if (memory.first.decided !== decided)
          return `${memory.first.name} decided ${memory.first.decided}, ${name} decided ${decided}`;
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
