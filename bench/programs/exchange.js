// A client that sends JSON requests to a server, one at a time.
const assert = require('node:assert');
const { createServer } = require('node:http');

exports.server = () =>
  createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => (body += chunk));
    request.on('end', () => response.end(JSON.stringify({ next: JSON.parse(body).count + 1 })));
  });

exports.client = async (url, requests) => {
  let count = 0;
  for (let sent = 0; sent < requests; sent++) {
    const body = JSON.stringify({ count });
    const signal = AbortSignal.timeout(500);
    const reply = await fetch(url, { method: 'POST', body, signal });
    count = (await reply.json()).next;
  }
  assert.equal(count, requests);
};
