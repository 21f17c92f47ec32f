// Safra's termination detection on a ring. Links are reliable, with any delay.
//   ewd840           no message counts, senders turn black: right only with instant messages
//   noBlacken        a receiver does not turn black
//   initiatorColor  the initiator ignores its own color
//   tokenWhitened    the token takes the color of each node, so a white node whitens it
module.exports = ({ fields: { counter, boolean } }) => ({
  name: 'safra',
  ownsNode: true,
  parameters: {
    bug: {
      what: 'Bug.',
      kind: 'word',
      default: 'none',
      words: ['none', 'ewd840', 'noBlacken', 'initiatorColor', 'tokenWhitened'],
    },
  },
  messages: {
    work: { fields: {} },
    token: { fields: { sent: counter, received: counter, black: boolean } },
  },
  events: { announced: { fields: {} } },
  create(host, { nodes, bug }) {
    const peers = nodes.filter((n) => n !== host.self);
    const next = host.self === 1 ? nodes.length : host.self - 1;
    let active = true,
      black = false,
      sent = 0,
      received = 0,
      announced = false;
    let token = host.self === 1 ? { sent: 0, received: 0, black: true } : undefined;
    const later = () => host.setTimer(1 + host.random.below(20), step);
    function step() {
      if (sent < 5 && host.random.below(2)) {
        sent++;
        if (bug === 'ewd840') black = true;
        host.send(peers[host.random.below(peers.length)], { kind: 'work' });
        return later();
      }
      active = false;
      pass();
    }
    function pass() {
      if (active || !token || announced) return;
      const sum = { sent: token.sent + sent, received: token.received + received };
      if (host.self !== 1)
        host.send(next, {
          kind: 'token',
          ...sum,
          black: black || (token.black && bug !== 'tokenWhitened'),
        });
      else if (
        token.black ||
        (black && bug !== 'initiatorColor') ||
        (sum.sent !== sum.received && bug !== 'ewd840')
      )
        host.send(next, { kind: 'token', sent: 0, received: 0, black: false });
      else {
        announced = true;
        host.record({ kind: 'announced' });
      }
      token = undefined;
      black = false;
    }
    later();
    return {
      onMessage(_, m) {
        if (m.kind === 'token') {
          token = m;
          return pass();
        }
        received++;
        if (bug !== 'noBlacken' && bug !== 'ewd840') black = true;
        if (!active) {
          active = true;
          later();
        }
      },
      inspect: () => ({ active, black, sent, received, announced }),
    };
  },
  invariants: {
    terminated(nodes) {
      if (!nodes.get('n1')?.announced) return true;
      for (const [name, s] of nodes)
        if (s.active) return `n1 announced termination while ${name} is active`;
      return (
        [...nodes.values()].reduce((n, s) => n + s.sent - s.received, 0) === 0 ||
        'n1 announced termination with work in flight'
      );
    },
  },
  eventually: { detected: (nodes) => nodes.get('n1').announced },
  settleTicks: () => 2000,
  links: { reliable: true },
  tolerates: ['delay', 'reorder', 'partition', 'pause'],
});
