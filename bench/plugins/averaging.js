// Averaging gossip (Jelasity, Montresor and Babaoglu, 2005): each second, a node exchanges values with
// one random peer, and both adopt the mean.
const { membershipProtocol, fields } = require('ringsim');
const value = { fields: { value: fields.counter } };
module.exports = membershipProtocol({
  name: 'averaging',
  ownsNode: true,
  messages: { there: value, back: value },
  create(host, { nodes }) {
    let value = (host.self % 1000) * 1e6;
    function period() {
      host.setTimer(1000, period);
      host.send(1 + host.random.below(nodes.length), { kind: 'there', value });
    }
    host.setTimer(1 + host.random.below(1000), period);
    return {
      onMessage(from, message) {
        if (message.kind === 'there') host.send(from, { kind: 'back', value });
        value = Math.round((value + message.value) / 2);
      },
    };
  },
});
