// JSON requests over HTTP.
const http = require('node:http');
const { json } = require('node:stream/consumers');

const failure = (status, message) => Object.assign(new Error(message), { status });

async function call(host, path, body = {}, timeout = 800) {
  try {
    const signal = AbortSignal.timeout(timeout);
    const reply = await fetch(`http://${host}:7000${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal,
    });
    const result = await reply.json();
    if (!reply.ok) throw failure(reply.status, result.error);
    return result;
  } catch (error) {
    throw failure(error.status ?? 503, `${host}${path}: ${error.message}`);
  }
}

function serve(routes) {
  http
    .createServer(async (request, response) => {
      const body = await json(request).catch(() => null);
      if (!body) return response.destroy();
      try {
        response.end(JSON.stringify(await routes[request.url](body)));
      } catch (error) {
        if (!error.status) throw error;
        response.statusCode = error.status;
        response.end(JSON.stringify({ error: error.message }));
      }
    })
    .listen(7000);
}

module.exports = { call, failure, serve };
