// Banks that send each other coins over HTTP, with one bug. See docs/guides/existing-code.md.
//   PORT=4001 PEERS=http://localhost:4002 FILE=bank1.txt node bank.js
const fs = require('node:fs');
const http = require('node:http');

const { PORT, PEERS, FILE, BIND = 'localhost' } = process.env;
const peers = PEERS.split(',');
let balance = fs.existsSync(FILE) ? Number(fs.readFileSync(FILE, 'utf8')) : 100;

function add(coins) {
  balance += coins;
  fs.writeFileSync(FILE, String(balance));
}

async function sendCoin(peer) {
  add(-1);
  try {
    const signal = AbortSignal.timeout(1000);
    await fetch(`${peer}/deposit`, { method: 'POST', body: '1', signal });
  } catch (error) {
    console.log(`the deposit at ${peer} failed: ${error.message}`);
    add(1);
  }
}

const server = http.createServer(async (request, response) => {
  try {
    if (request.url === '/deposit') add(Number(Buffer.concat(await request.toArray())));
    response.end(String(balance));
  } catch {
    response.destroy();
  }
});

server.listen(PORT, BIND, () => {
  setInterval(() => balance > 0 && sendCoin(peers[Math.floor(Math.random() * peers.length)]), 2000);
});

module.exports.status = () => ({ balance });
