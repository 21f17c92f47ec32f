// Heartbeat gossip over UDP, with one bug. See docs/guides/existing-code.md.
const dgram = require('node:dgram');
const { once } = require('node:events');

/** Joins a group. `self` and `seeds` are addresses such as `127.0.0.1:7001`. */
module.exports.join = async (self, seeds) => {
  const beats = { [self]: 0 };
  const heardAt = new Map();
  const socket = dgram.createSocket('udp4', (bytes) => {
    for (const [member, beat] of Object.entries(JSON.parse(bytes))) {
      if (member === self || beat <= (beats[member] ?? 0)) continue;
      beats[member] = beat;
      heardAt.set(member, performance.now());
    }
  });
  const [ip, port] = self.split(':');
  await once(socket.bind(Number(port), ip), 'listening');

  setInterval(() => {
    for (const [member, time] of heardAt)
      if (performance.now() - time > 3000) heardAt.delete(member);
    beats[self]++;
    const peers = [...new Set([...seeds, ...Object.keys(beats)])].filter((peer) => peer !== self);
    const [ip, port] = (peers[Math.floor(Math.random() * peers.length)] ?? self).split(':');
    socket.send(JSON.stringify(beats), Number(port), ip);
  }, 100);

  return { members: () => [self, ...heardAt.keys()] };
};
