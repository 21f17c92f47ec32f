// @ringsim-replace y-leveldb ./add-on.js
const { WebSocket, WebSocketServer } = require('ws');
const { Doc } = require('yjs');

module.exports = {
  name: 'y-websocket',
  async: true,
  ownsNode: true,
  parameters: { fixed: { what: 'Whether to use 1.3.9.', kind: 'flag', default: false } },
  create(host, { fixed }) {
    if (host.self === 1) {
      const { setupWSConnection } = require('y-websocket-1.3.9/bin/utils');
      new WebSocketServer({ port: 1234 }).on('connection', setupWSConnection);
      return { inspect: () => ({}) };
    }
    // The client expects a browser, and this one has no other tabs.
    globalThis.window = { addEventListener: () => undefined };
    globalThis.BroadcastChannel = class {
      postMessage = () => undefined;
    };
    const client = fixed ? require('y-websocket-1.3.9') : require('y-websocket-1.3.7');
    // In a browser, an error without a listener is harmless.
    function WebSocketPolyfill(url) {
      return new WebSocket(url).on('error', () => undefined);
    }
    const options = { WebSocketPolyfill };
    const { awareness } = new client.WebsocketProvider('ws://n1:1234', 'room', new Doc(), options);
    awareness.setLocalState({ name: `n${host.self}` });
    return { inspect: () => ({ sees: [...awareness.states.values()].map(({ name }) => name) }) };
  },
  settleTicks: () => 40_000,
  eventually: {
    clientsSeeEachOther(nodes) {
      const clients = [...nodes].filter(([, { sees }]) => sees);
      return clients.every(([, { sees }]) => clients.every(([name]) => sees.includes(name)));
    },
  },
};
