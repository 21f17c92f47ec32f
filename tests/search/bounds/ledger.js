// n2 pays into n1's durable ledger, and repeats a call until it has a reply. n1 ignores repeats.
//   lateDedupe  n1 remembers a payment only after its sync, so a repeat during the sync counts twice
/* global setTimeout */
const { fields, membershipProtocol } = require('ringsim');

const TIMEOUT_TICKS = 500;
const PAUSE_TICKS = 200;

module.exports = membershipProtocol({
  name: 'ledger',
  async: true,
  ownsNode: true,
  parameters: {
    bug: { what: 'Bug.', kind: 'word', default: 'none', words: ['none', 'lateDedupe'] },
  },
  requests: { pay: {} },
  records: { paid: { fields: { id: fields.counter } } },
  create(host, { bug }) {
    const seen = new Set();
    const state = { entries: 0, lastId: 0 };
    async function pay(_, { id }) {
      if (!seen.has(id)) {
        host.disk.append({ kind: 'paid', id });
        state.entries++;
        state.lastId = Math.max(state.lastId, id);
      }
      if (bug !== 'lateDedupe') seen.add(id);
      await host.disk.sync();
      seen.add(id);
    }
    function payFrom(id) {
      host.call(1, { kind: 'pay', id }, TIMEOUT_TICKS).then(
        () => setTimeout(payFrom, PAUSE_TICKS, id + 1),
        () => payFrom(id),
      );
    }
    if (host.self === 2) payFrom(1);
    return { onRequest: { pay }, inspect: () => state };
  },
  invariants: { paidOnce: (nodes) => [...nodes.values()].every((s) => s.entries === s.lastId) },
  tolerates: ['slow-disk', 'loss'],
});
