const { counter: call } = require('ringsim').fields;
const { common, entry, newer } = require('./register');

module.exports = {
  ...common,
  messages: {
    query: { fields: { call } },
    queryReply: { fields: { call, entry } },
    store: { fields: { call, entry } },
    storeReply: { fields: { call } },
  },
  create(host, { nodes }) {
    let mine = host.disk.recovered.map((each) => each.entry).reduce(newer, { seq: 0, writer: 0 });
    let writes = host.boot * 1e4;
    let lastCall = host.boot * 1e6;
    const calls = new Map();
    const majority = (request, then) => {
      const replies = [];
      for (const node of nodes) {
        calls.set(++lastCall, (reply) => {
          if (replies.push(reply) === (nodes.length >> 1) + 1) then(replies);
        });
        host.send(node, { call: lastCall, ...request });
      }
    };
    return {
      onMessage(from, { kind, call, entry }) {
        if (kind === 'query') host.send(from, { kind: 'queryReply', call, entry: mine });
        else if (kind === 'store') {
          mine = newer(mine, entry);
          host.disk.append({ kind: 'kept', entry });
          host.disk.sync(() => host.send(from, { kind: 'storeReply', call }));
        } else {
          calls.get(call)?.(entry);
          calls.delete(call);
        }
      },
      onOperation({ type, value }, respond) {
        majority({ kind: 'query' }, (replies) => {
          let entry = replies.reduce(newer);
          if (type === 'put')
            entry = { seq: entry.seq + 1, writer: ++writes * 10 + host.self, value };
          majority({ kind: 'store', entry }, () =>
            respond(entry.seq ? 'ok' : 'notFound', entry.value),
          );
        });
      },
      inspect: () => mine,
    };
  },
};
