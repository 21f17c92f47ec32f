// One node of a key-value store, with one bug. See docs/guides/existing-code.md.
// Usage: node server.js SELF NODE..., where each argument is HOST:PORT.
const { createServer } = require('node:http');
const { text } = require('node:stream/consumers');
const { createRing } = require('./ring');
const table = require('./table');

const [self, ...nodes] = process.argv.slice(2);
const [host, port] = self.split(':');
const ownerOf = createRing(nodes);

function apply(method, key, value) {
  if (method === 'PUT') table.set(key, value);
  return table.get(key) === undefined ? [404] : [200, table.get(key)];
}

async function forward(method, key, body) {
  const attempts = 2;
  for (let attempt = 1; attempt <= attempts; attempt++) {
    try {
      const signal = AbortSignal.timeout(400);
      const reply = await fetch(`http://${ownerOf(key)}${key}`, { method, body, signal });
      return [reply.status, await reply.text()];
    } catch (error) {
      console.error(`${method} ${key} failed: ${error.message}`);
    }
  }
  return [503];
}

createServer(async (request, response) => {
  const { method, url: key } = request;
  // Reading fails if the sender disconnects.
  const body = method === 'PUT' ? await text(request).catch(() => null) : undefined;
  if (body === null) return;
  const handle = ownerOf(key) === self ? apply : forward;
  const [status, value] = await handle(method, key, body);
  response.writeHead(status).end(value);
}).listen(Number(port), host);
