const { membershipProtocol } = require('ringsim');
const { join } = require('./gossip');

module.exports = membershipProtocol({
  name: 'udp-gossip',
  async: true,
  ownsNode: true,
  async create(host, { nodes }) {
    const endpoint = (node) => `${host.ipOf(node)}:7000`;
    const group = await join(endpoint(host.self), nodes.map(endpoint));
    return { inspect: () => ({ members: group.members().map(host.addressOf) }) };
  },
  tolerates: ['loss', 'partition', 'restart'],
  settleTicks: () => 4000,
  eventually: {
    listsLiveNodes(nodes, { byAddress }) {
      for (const [name, { members }] of nodes)
        for (const peer of byAddress.keys())
          if (!members.includes(peer)) return `${name} does not list n${peer}`;
      return true;
    },
  },
});
