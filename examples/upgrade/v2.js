// The next version renames a field. It still reads the old name, but v1.js cannot read the new one.
const { createServer } = require('node:http');

const PEER = process.env.SELF === 'shop-1' ? 'shop-2' : 'shop-1';

async function quote() {
  const signal = AbortSignal.timeout(300);
  const reply = await fetch(`http://${PEER}/price`, { signal });
  const { amount, price } = await reply.json();
  return amount ?? price;
}

createServer(async (request, response) => {
  if (request.url === '/price') return response.end(JSON.stringify({ amount: 5 }));
  response.end(String(await quote().catch(() => 'unavailable')));
}).listen(80);
