// The store's client library. Any node accepts any key, so it picks one at random.
const NODES = (process.env.NODES ?? 'store-1:80 store-2:80 store-3:80').split(' ');

/** If this throws, a write may or may not have taken effect. */
async function request(method, key, body) {
  const node = NODES[Math.floor(Math.random() * NODES.length)];
  const signal = AbortSignal.timeout(5000);
  const reply = await fetch(`http://${node}/${encodeURIComponent(key)}`, { method, body, signal });
  const value = await reply.text();
  if (reply.status >= 500) throw new Error(`${method} ${key}: status ${reply.status}`);
  return reply.ok ? value : null;
}

exports.get = (key) => request('GET', key);
exports.put = (key, value) => request('PUT', key, value);
