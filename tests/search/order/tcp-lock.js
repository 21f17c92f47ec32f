/** n1 grants a lock over TCP. Its bug: a holder may not know yet that n1 has restarted. */

const net = require('node:net');
const { setTimeout } = require('node:timers');

module.exports = {
  name: 'tcp-lock',
  async: true,
  ownsNode: true,
  tolerates: ['delay', 'partition', 'pause', 'crash', 'restart', 'power-failure', 'duplicate'],
  invariants: {
    oneHolder: (nodes) => [...nodes.values()].filter(({ holds }) => holds).length <= 1,
  },
  create(host) {
    const state = { holds: false, bytes: 0, errors: '' };
    const watch = (socket) =>
      socket
        .on('error', ({ code }) => (state.errors += code))
        .on('data', ({ length }) => (state.bytes += length));
    let holder;
    const serve = (socket) =>
      watch(socket)
        .once('data', () => ((holder ??= socket) === socket ? socket.write('y') : socket.end('n')))
        .on('close', () => holder === socket && (holder = undefined));
    const acquire = () => {
      const socket = watch(net.connect(7000, 'n1'));
      socket.on('data', (reply) => (state.holds = String(reply) === 'y'));
      socket.on('close', () => {
        state.holds = false;
        setTimeout(acquire, 100);
      });
      socket.write('lock');
    };
    if (host.self === 1) net.createServer(serve).listen(7000);
    else setTimeout(acquire, 100);
    return { inspect: () => ({ ...state }) };
  },
};
