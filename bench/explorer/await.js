const { common, entry, newer } = require('./register');

module.exports = {
  ...common,
  async: true,
  requests: { query: { fields: {}, reply: entry }, store: { fields: { entry } } },
  create(host, { nodes }) {
    let mine = host.disk.recovered.map((each) => each.entry).reduce(newer, { seq: 0, writer: 0 });
    let writes = host.boot * 1e4;
    const majority = (request) =>
      new Promise((resolve) => {
        const replies = [];
        for (const node of nodes)
          host.call(node, request, Infinity).then((reply) => {
            if (replies.push(reply) === (nodes.length >> 1) + 1) resolve(replies);
          });
      });
    return {
      onRequest: {
        query: () => mine,
        async store(_, { entry }) {
          mine = newer(mine, entry);
          host.disk.append({ kind: 'kept', entry });
          await host.disk.sync();
        },
      },
      async onOperation({ type, value }, respond) {
        let entry = (await majority({ kind: 'query' })).reduce(newer);
        if (type === 'put')
          entry = { seq: entry.seq + 1, writer: ++writes * 10 + host.self, value };
        await majority({ kind: 'store', entry });
        respond(entry.seq ? 'ok' : 'notFound', entry.value);
      },
      inspect: () => mine,
    };
  },
};
