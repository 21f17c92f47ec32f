// A small SWIM: direct probes, suspicion, and the whole table piggybacked. Only built-in checks.
//   staleAlive        "alive" with the same incarnation overrides "dead"
//   incarnationReset  a restart begins at incarnation 0, and only rumors of the current incarnation are refuted
//   forgetDead        a dead member's entry is deleted at once, so older gossip adds it again
module.exports = ({ fields: { counter, address, oneOf, struct, listOf } }) => {
  const news = listOf(
    struct({ node: address, inc: counter, state: oneOf('alive', 'suspected', 'removed') }),
    100,
  );
  const rank = { alive: 0, suspected: 1, removed: 2 };
  return {
    name: 'miniswim',
    parameters: {
      bug: {
        what: 'Bug.',
        kind: 'word',
        default: 'none',
        words: ['none', 'staleAlive', 'incarnationReset', 'forgetDead'],
      },
    },
    messages: {
      probe: { fields: { seq: counter, news } },
      reply: { fields: { seq: counter, news } },
    },
    noticeTicks: (_, n) => 100 * (2 * n + 12),
    create(host, { nodes, bug }) {
      const peers = nodes.filter((n) => n !== host.self),
        table = new Map();
      let inc = bug === 'incarnationReset' ? 0 : (host.boot - 1) * 1000,
        seq = host.self,
        awaited;
      const gossip = () => [{ node: host.self, inc, state: 'alive' }, ...table.values()];
      function learn(e) {
        if (e.node === host.self) {
          if (e.state !== 'alive' && (bug === 'incarnationReset' ? e.inc === inc : e.inc >= inc))
            inc = e.inc + 1;
          return;
        }
        const old = table.get(e.node);
        const revives =
          bug === 'staleAlive' &&
          old?.state === 'removed' &&
          e.state === 'alive' &&
          e.inc === old.inc;
        if (old && !revives && (e.inc - old.inc || rank[e.state] - rank[old.state]) <= 0) return;
        table.set(e.node, e);
        if (e.state === 'suspected') {
          if (e.inc !== old?.inc) host.updateView(e.node, 'alive', e.inc);
          host.setTimer(1000, () => table.get(e.node) === e && learn({ ...e, state: 'removed' }));
        }
        host.updateView(e.node, e.state, e.inc);
        if (e.state === 'removed' && bug === 'forgetDead') table.delete(e.node);
      }
      (function period() {
        if (awaited) learn({ ...awaited, state: 'suspected' });
        const target = peers[++seq % peers.length];
        awaited = table.get(target);
        if (target) host.send(target, { kind: 'probe', seq, news: gossip() });
        host.setTimer(100, period);
      })();
      return {
        onMessage(from, m) {
          m.news.forEach(learn);
          if (m.kind === 'probe') host.send(from, { kind: 'reply', seq: m.seq, news: gossip() });
          else if (m.seq === seq) awaited = undefined;
        },
        inspect: () => ({ inc, table }),
      };
    },
  };
};
