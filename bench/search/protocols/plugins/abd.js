// The multi-writer ABD register.
//   noWriteBack  a read skips its second phase
//   sameStamp    two concurrent writes of one coordinator get the same timestamp
//   idReuse      request ids start again after a restart
//   diskless     no disk: a restarted node reads from a majority
module.exports = ({ fields: { counter, text, optional, struct, listOf } }) => {
  const entry = { key: text(100), seq: counter, writer: counter, value: optional(text(100)) };
  return {
    name: 'abd',
    ownsNode: true,
    operations: ['read', 'put'],
    parameters: {
      bug: {
        what: 'Bug.',
        kind: 'word',
        default: 'none',
        words: ['none', 'noWriteBack', 'sameStamp', 'idReuse', 'diskless'],
      },
      assume: {
        what: 'Assume that at most one node is down or recovering.',
        kind: 'flag',
        default: false,
      },
    },
    messages: {
      query: { fields: { id: counter, key: text(100) } },
      state: { fields: { id: counter, entry: struct(entry) } },
      store: { fields: { id: counter, entry: struct(entry) } },
      stored: { fields: { id: counter } },
      recover: { fields: { id: counter } },
      snapshot: { fields: { id: counter, entries: listOf(struct(entry), 1000) } },
    },
    records: { kept: { fields: { entry: struct(entry) } } },
    events: { recovered: { fields: {} } },
    create(host, { nodes, bug, timeoutTicks }) {
      const data = {};
      const newer = (a, b) => ((b.seq - a.seq || b.writer - a.writer) > 0 ? b : a);
      const get = (key) => data[key] ?? { key, seq: 0, writer: 0 };
      const keep = (e) => (data[e.key] = newer(get(e.key), e));
      host.disk.recovered.forEach((r) => keep(r.entry));
      // A hand-made quorum call: request ids, distinct senders and a timeout.
      const calls = new Map();
      let nextId = bug === 'idReuse' ? 0 : host.boot * 1000000;
      function quorum(request, replyKind, done, failed) {
        const id = ++nextId;
        const timer = host.setTimer(timeoutTicks, () => {
          calls.delete(id);
          failed();
        });
        calls.set(id, { replyKind, replies: new Map(), done, timer });
        nodes.forEach((n) => host.send(n, { ...request, id }));
      }
      function onReply(from, m) {
        const call = calls.get(m.id);
        if (call?.replyKind !== m.kind || call.replies.set(from, m).size * 2 <= nodes.length)
          return;
        calls.delete(m.id);
        host.cancel(call.timer);
        call.done([...call.replies.values()]);
      }
      let writes = 0;
      let recovering = bug === 'diskless' && host.boot > 1;
      const recover = () =>
        quorum(
          { kind: 'recover' },
          'snapshot',
          (replies) => {
            replies.forEach((r) => r.entries.forEach(keep));
            recovering = false;
            host.record({ kind: 'recovered' });
          },
          recover,
        );
      if (recovering) recover();
      return {
        onOperation({ type, key, value }, respond) {
          const failed = () => respond('unknown');
          if (recovering) return failed();
          quorum(
            { kind: 'query', key },
            'state',
            (replies) => {
              let e = replies.map((r) => r.entry).reduce(newer);
              const unique = bug === 'sameStamp' ? host.boot : host.boot * 10000 + ++writes;
              if (type === 'put')
                e = { key, value, seq: e.seq + 1, writer: unique * 10 + host.self };
              const done = () =>
                type === 'put'
                  ? respond('ok')
                  : e.seq
                    ? respond('ok', e.value)
                    : respond('notFound');
              if (type === 'read' && bug === 'noWriteBack') return done();
              quorum({ kind: 'store', entry: e }, 'stored', done, failed);
            },
            failed,
          );
        },
        onMessage(from, m) {
          if (['state', 'stored', 'snapshot'].includes(m.kind)) return onReply(from, m);
          if (recovering) return;
          if (m.kind === 'query')
            return host.send(from, { kind: 'state', id: m.id, entry: get(m.key) });
          if (m.kind === 'recover')
            return host.send(from, { kind: 'snapshot', id: m.id, entries: Object.values(data) });
          keep(m.entry);
          const ack = () => host.send(from, { kind: 'stored', id: m.id });
          if (bug === 'diskless') return ack();
          host.disk.append({ kind: 'kept', entry: m.entry });
          host.disk.sync(ack);
        },
        inspect: () => ({ data, recovering }),
      };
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
    ],
    assumptions: ({ assume, nodes }) =>
      !assume
        ? {}
        : {
            oneAtATime: (fault, up) =>
              fault.kind !== 'crash' ||
              [...up].filter(([name, s]) => name !== fault.node && !s.recovering).length >=
                nodes.length - 1,
          },
  };
};
