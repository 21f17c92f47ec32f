// n1 grants a lease of one second to one node at a time. The holder gives it up 300 ms early, which
// covers clock drift.
//   wallClock  the holder times its lease on the wall clock, so a step back prolongs it
const LEASE_TICKS = 1000;
const MARGIN_TICKS = 300;
const POLL_TICKS = 20;

module.exports = ({ fields: { counter } }) => ({
  name: 'lease',
  ownsNode: true,
  parameters: {
    bug: { what: 'Bug.', kind: 'word', default: 'none', words: ['none', 'wallClock'] },
  },
  messages: { acquire: { fields: { round: counter } }, grant: { fields: { round: counter } } },
  create(host, { bug }) {
    const now = () => (bug === 'wallClock' ? host.wallNow() : host.monotonicNow());
    let round = 0;
    let askedAt = 0;
    let grantedUntil = 0;
    let holds = false;
    function poll() {
      holds &&= now() < askedAt + LEASE_TICKS - MARGIN_TICKS;
      if (!holds) {
        askedAt = now();
        host.send(1, { kind: 'acquire', round: ++round });
      }
      host.setTimer(POLL_TICKS, poll);
    }
    if (host.self !== 1) host.setTimer(1 + host.random.below(POLL_TICKS), poll);
    function onMessage(from, message) {
      if (message.kind === 'grant') holds ||= message.round === round;
      else if (host.monotonicNow() >= grantedUntil) {
        grantedUntil = host.monotonicNow() + LEASE_TICKS;
        host.send(from, { kind: 'grant', round: message.round });
      }
    }
    return { onMessage, inspect: () => ({ holds }) };
  },
  invariants: { oneHolder: (nodes) => [...nodes.values()].filter((s) => s.holds).length <= 1 },
  tolerates: ['clock', 'loss'],
});
