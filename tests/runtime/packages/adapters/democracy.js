const Democracy = require('democracy');

module.exports = {
  name: 'democracy',
  async: true,
  ownsNode: true,
  parameters: { fixedId: { what: 'Keep the ID after a restart.', kind: 'flag', default: false } },
  create(host, { nodes, fixedId }) {
    const endpoint = (node) => `${host.ipOf(node)}:5000`;
    const source = endpoint(host.self);
    const node = new Democracy({ id: fixedId && source, source, peers: nodes.map(endpoint) });
    return { inspect: () => ({ isLeader: node.isLeader() }) };
  },
  settleTicks: () => 30_000,
  eventually: {
    oneLeader(nodes) {
      const leaders = [...nodes].filter(([, { isLeader }]) => isLeader).map(([name]) => name);
      return leaders.length === 1 || `leaders: ${leaders.join(' and ') || 'none'}`;
    },
  },
};
