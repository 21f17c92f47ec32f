const Raft = require('@markwylde/liferaft');

module.exports = {
  name: 'liferaft',
  async: true,
  ownsNode: true,
  requests: { packet: {} },
  create(host, { nodes }) {
    class Node extends Raft {
      write(packet, done) {
        const reply = host.call(Number(this.address), { kind: 'packet', packet });
        reply.then((value) => done(undefined, value), done);
      }
    }
    const raft = new Node(`${host.self}`, {
      heartbeat: 50,
      'election min': 150,
      'election max': 300,
    });
    for (const node of nodes) if (node !== host.self) raft.join(`${node}`);
    return {
      onRequest: {
        packet: (_, { packet }) => new Promise((reply) => raft.emit('data', packet, reply)),
      },
      inspect: () => ({ isLeader: raft.state === Raft.LEADER, term: raft.term }),
    };
  },
  tolerates: ['loss', 'delay', 'partition', 'pause', 'restart'],
  invariants: {
    oneLeaderPerTerm(nodes) {
      const terms = [...nodes.values()].filter(({ isLeader }) => isLeader).map(({ term }) => term);
      return new Set(terms).size === terms.length || `the leaders have the terms ${terms}`;
    },
  },
};
