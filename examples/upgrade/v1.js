// A shop that asks a peer for a price.
const { createServer } = require('node:http');

const PEER = process.env.SELF === 'shop-1' ? 'shop-2' : 'shop-1';

async function quote() {
  const signal = AbortSignal.timeout(300);
  const reply = await fetch(`http://${PEER}/price`, { signal });
  return (await reply.json()).price ?? 0;
}

createServer(async (request, response) => {
  if (request.url === '/price') return response.end(JSON.stringify({ price: 5 }));
  response.end(String(await quote().catch(() => 'unavailable')));
}).listen(80);
