// Directory-based cache coherence (MSI) for one counter. n1 is the directory, and the other nodes are caches.
//   lateData        a cache installs a shared copy although its invalidation has overtaken it
//   staleUpgrade    the directory trusts a writer's claim to have a copy, which was invalidated since
//   staleWriteBack  the directory takes any write-back of the owner, even one from an earlier ownership
module.exports = ({ fields: { counter, boolean, optional } }) => ({
  name: 'coherence',
  ownsNode: true,
  parameters: {
    bug: {
      what: 'Bug.',
      kind: 'word',
      default: 'none',
      words: ['none', 'lateData', 'staleUpgrade', 'staleWriteBack'],
    },
  },
  messages: {
    acquire: { fields: { exclusive: boolean, hasCopy: boolean } },
    data: { fields: { grant: counter, exclusive: boolean, value: optional(counter) } },
    revoke: { fields: { grant: counter } },
    revoked: { fields: {} },
    recall: { fields: { grant: counter } },
    writeBack: { fields: { grant: counter, value: counter } },
  },
  create: (host, { bug }) => (host.self === 1 ? directory : cache)(host, bug),
  invariants: {
    coherent(nodes, { memory }) {
      const holders = [...nodes].filter(
        ([, { state }]) => state === 'shared' || state === 'modified',
      );
      for (const [name, { state, value }] of holders) {
        if (state === 'modified' && holders.length > 1)
          return `${holders.map(([each]) => each).join(' and ')} have copies while ${name} may write`;
        if (value < memory.latest)
          return `${name} has the value ${value}, but ${memory.latest} was written`;
        memory.latest = value;
      }
      return true;
    },
  },
  // Nothing is resent, so a partition can block the protocol, but must not make it incoherent.
  tolerates: ['delay', 'reorder', 'partition', 'pause'],
});

function directory(host, bug) {
  const queue = [];
  let sharers = [];
  let owner = 0;
  let grant = 0;
  let value = 0;
  let awaited = 0;
  function serve() {
    while (queue.length > 0 && awaited === 0) {
      const { from, exclusive, hasCopy } = queue[0];
      const holders = owner ? [owner] : sharers.filter((each) => exclusive && each !== from);
      awaited = holders.length;
      for (const holder of holders) host.send(holder, { kind: owner ? 'recall' : 'revoke', grant });
      if (awaited > 0) return;
      queue.shift();
      const isUpgrade = hasCopy && (bug === 'staleUpgrade' || sharers.includes(from));
      host.send(from, { kind: 'data', grant: ++grant, exclusive, ...(!isUpgrade && { value }) });
      sharers = sharers.filter((each) => each !== from);
      if (exclusive) owner = from;
      else sharers.push(from);
    }
  }
  return {
    onMessage(from, message) {
      if (message.kind === 'acquire') queue.push({ from, ...message });
      else if (message.kind === 'revoked') {
        sharers = sharers.filter((each) => each !== from);
        awaited--;
      } else if (from === owner && (message.grant === grant || bug === 'staleWriteBack')) {
        owner = 0;
        value = message.value;
        awaited = 0;
      }
      serve();
    },
    inspect: () => ({ owner, sharers, value, queue }),
  };
}

function cache(host, bug) {
  let state = 'invalid';
  let grant = 0;
  let value = 0;
  let revoked = 0;
  let recalled = 0;
  const think = () => host.setTimer(50 + host.random.below(50), access);
  function access() {
    const writes = host.random.below(2) === 1;
    if (state === 'invalid' || (state === 'shared' && writes))
      return host.send(1, { kind: 'acquire', exclusive: writes, hasCopy: state === 'shared' });
    if (writes) value++;
    else evict();
    think();
  }
  function evict() {
    if (state === 'modified') host.send(1, { kind: 'writeBack', grant, value });
    state = 'invalid';
  }
  think();
  return {
    onMessage(_, message) {
      if (message.kind === 'data') {
        think();
        if (message.grant <= revoked && bug !== 'lateData') return;
        grant = message.grant;
        value = message.value ?? value;
        state = message.exclusive ? 'modified' : 'shared';
        if (recalled === grant) evict();
      } else if (message.kind === 'revoke') {
        revoked = message.grant;
        state = 'invalid';
        host.send(1, { kind: 'revoked' });
      } else if (message.grant > grant) recalled = message.grant;
      else if (message.grant === grant) {
        // After an eviction, this repeats a write-back that may still be in flight.
        host.send(1, { kind: 'writeBack', grant, value });
        state = 'invalid';
      }
    },
    inspect: () => ({ state, grant, value }),
  };
}
