// @ringsim-replace farmhash ./add-on.js
// @ringsim-replace msgpack ./add-on.js
const Swim = require('swim');

const KINDS = { 10: 'ping', 11: 'pingReq', 12: 'sync', 13: 'ack', 14: 'update' };

module.exports = {
  name: 'npm-swim',
  async: true,
  ownsNode: true,
  parameters: { suspectTicks: { what: 'suspectTimeout', kind: 'time', min: 1, default: '3s' } },
  // A compound datagram starts with 0, and is named after its first part.
  datagrams: { kinds: Object.values(KINDS), kindOf: (bytes) => KINDS[bytes[0] || bytes[5]] },
  create(host, { nodes, suspectTicks: suspectTimeout }) {
    const endpoint = (node) => `${host.ipOf(node)}:5000`;
    const timing = { interval: 500, pingTimeout: 100, pingReqTimeout: 300, suspectTimeout };
    const swim = new Swim({ local: { host: endpoint(host.self) }, codec: 'json', ...timing });
    const seeds = nodes.filter((node) => node !== host.self).map(endpoint);
    const retry = (error) => error && swim.join(seeds, retry);
    swim.bootstrap(seeds, retry);
    return {
      inspect: () => ({ members: swim.members().map((each) => host.addressOf(each.host)) }),
    };
  },
  tolerates: ['crash'],
  noticeTicks: () => 5000,
  settleTicks: () => 30_000,
  eventually: {
    forgetsDead(nodes, { byAddress }) {
      for (const [name, { members }] of nodes)
        for (const member of members)
          if (!byAddress.has(member)) return `${name} still lists the dead n${member}`;
      return true;
    },
  },
};
