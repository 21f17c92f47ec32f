const { protocol } = require('ringsim');

module.exports = protocol({
  name: 'bank',
  create(host, { nodes }) {
    const peers = nodes.filter((node) => node !== host.self).map((node) => `http://n${node}:4000`);
    Object.assign(process.env, { PORT: 4000, PEERS: peers.join(), FILE: 'balance.txt' });
    return { inspect: require('./bank').status };
  },
  tolerates: ['loss', 'delay', 'partition', 'restart'],
  invariants: {
    noCoinIsCreated(banks, { options }) {
      const total = [...banks.values()].reduce((sum, { balance }) => sum + balance, 0);
      return total <= 100 * options.nodes.length || `the banks hold ${total} coins`;
    },
  },
});
