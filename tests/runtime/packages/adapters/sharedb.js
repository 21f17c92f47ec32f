const { Duplex } = require('node:stream');
const { WebSocket, WebSocketServer } = require('ws');

const open = () => new WebSocket('ws://n1:8080').on('error', () => undefined);
module.exports = {
  name: 'sharedb',
  async: true,
  ownsNode: true,
  parameters: { fixed: { what: 'Whether to use 1.0.0.', kind: 'flag', default: false } },
  create({ self }, { fixed }) {
    const [Backend, { Connection }] = require('./sharedb-releases')(fixed);
    const backend = new Backend({ disableDocAction: true, disableSpaceDelimitedActions: true });
    const connection = self === 1 ? backend.connect() : new Connection(open());
    const doc = connection.get('counters', 'clicks');
    new WebSocketServer({ port: 8080 }).on('connection', (socket) => {
      const write = (message, _, done) => socket.send(JSON.stringify(message), () => done());
      const stream = new Duplex({ objectMode: true, read: () => undefined, write });
      socket.on('message', (text) => stream.push(JSON.parse(text))).on('error', () => undefined);
      socket.on('close', () => stream.push(null));
      backend.listen(stream);
    });
    doc.subscribe(() => self === 1 && doc.create({ count: 0 }));
    const inspect = () => ({ version: doc.version, data: doc.data, busy: doc.hasPending() });
    return { doc, connection, inspect };
  },
  actions: {
    click({ doc, connection }) {
      if (doc.type) doc.submitOp({ p: ['count'], na: 1 });
      if (connection.socket.readyState === WebSocket.CLOSED) connection.bindToSocket(open());
    },
    hangUp: ({ connection }) => connection.socket.terminate?.(),
  },
  invariants: {
    sameVersionSameData(nodes) {
      const idle = [...nodes.values()].filter(({ busy, data }) => data && !busy);
      const agree = (a, b) => a.version !== b.version || a.data.count === b.data.count;
      return idle.every((a) => idle.every((b) => agree(a, b)));
    },
  },
};
