const { Duplex } = require('node:stream');
const { setInterval, setTimeout } = require('node:timers');
const { WebSocket, WebSocketServer } = require('ws');

module.exports = {
  name: 'sharedb',
  async: true,
  ownsNode: true,
  parameters: { fixed: { what: 'Whether to use 1.0.0.', kind: 'flag', default: false } },
  create({ self }, { fixed }) {
    const [Backend, { Connection }] = require('./sharedb-releases')(fixed);
    const backend = new Backend({ disableDocAction: true, disableSpaceDelimitedActions: true });
    const open = () => new WebSocket('ws://n1:8080').on('error', () => undefined);
    const connection = self === 1 ? backend.connect() : new Connection(open());
    const doc = connection.get('counters', 'clicks');
    new WebSocketServer({ port: 8080 }).on('connection', (socket) => {
      const write = (message, _, done) => socket.send(JSON.stringify(message), () => done());
      const stream = new Duplex({ objectMode: true, read: () => undefined, write });
      socket.on('message', (text) => stream.push(JSON.parse(text))).on('error', () => undefined);
      socket.on('close', () => stream.push(null));
      backend.listen(stream);
    });
    const click = () => {
      if (doc.type) doc.submitOp({ p: ['count'], na: 1 });
      if (connection.socket.readyState === WebSocket.CLOSED) connection.bindToSocket(open());
      // A client hangs up on a server that takes too long to confirm a click.
      setTimeout(() => doc.hasWritePending() && connection.socket.terminate(), 200);
    };
    doc.subscribe(() => (self === 1 ? doc.create({ count: 0 }) : setInterval(click, 400)));
    return { inspect: () => ({ version: doc.version, data: doc.data, busy: doc.hasPending() }) };
  },
  invariants: {
    sameVersionSameData(nodes) {
      const idle = [...nodes.values()].filter(({ busy, data }) => data && !busy);
      const agree = (a, b) => a.version !== b.version || a.data.count === b.data.count;
      return idle.every((a) => idle.every((b) => agree(a, b)));
    },
  },
};
