// Chain replication. The paper assumes reliable FIFO links, fail-stop servers and a master (n1) that never fails.
// The master detects failures by a timeout that exceeds any tolerated delay.
//   noResend  after a middle server fails, its predecessor does not resend its unacknowledged updates
module.exports = ({ fields: { counter, address, listOf } }) => ({
  name: 'chain',
  ownsNode: true,
  parameters: { bug: { what: 'Bug.', kind: 'word', default: 'none', words: ['none', 'noResend'] } },
  messages: {
    update: { fields: { seq: counter, value: counter } },
    config: { fields: { chain: listOf(address, 16) } },
    here: { fields: {} },
  },
  create(host, { nodes, bug }) {
    const { send } = host;
    let chain = nodes.slice(1);
    const history = [],
      heard = {};
    const successor = () => chain[chain.indexOf(host.self) + 1];
    const forward = (u) => successor() && send(successor(), { kind: 'update', ...u });
    const apply = (u) => {
      history.push(u);
      forward(u);
    };
    function onMessage(from, m) {
      if (m.kind === 'here') heard[from] = host.monotonicNow();
      else if (m.kind === 'config') {
        const before = successor();
        chain = m.chain;
        if (successor() !== before && bug !== 'noResend') history.forEach(forward);
      } else if (chain.includes(from) && m.seq > (history.at(-1)?.seq ?? 0))
        apply({ seq: m.seq, value: m.value });
    }
    const start = host.monotonicNow();
    function tick() {
      host.setTimer(1 + host.random.below(100), tick);
      if (host.self === 1) {
        const up = chain.filter((n) => host.monotonicNow() - (heard[n] ?? start) < 1000);
        if (up.length < chain.length)
          (chain = up).forEach((n) => send(n, { kind: 'config', chain }));
        return;
      }
      send(1, { kind: 'here' });
      if (chain[0] === host.self) apply({ seq: history.length + 1, value: host.self });
    }
    host.setTimer(10, tick);
    return { onMessage, inspect: () => ({ chain, history }) };
  },
  invariants: {
    prefix(_, { byAddress }) {
      const up = [...byAddress].filter(([n]) => n > 1).sort(([a], [b]) => a - b);
      for (let i = 1; i < up.length; i++) {
        const [a, x] = up[i - 1],
          [b, y] = up[i],
          k = y.history.length - 1;
        if (
          k >= 0 &&
          (x.history[k]?.seq !== y.history[k].seq || x.history[k].value !== y.history[k].value)
        )
          return `the history of n${b} is no prefix of that of n${a}`;
      }
      return true;
    },
  },
  noticeTicks: () => 1000,
  links: { fifo: true },
  tolerates: ['delay', 'crash'],
});
