/** Whatever bytes arrive, the HTTP parser must not throw, and their connection must end. */

import { type Choices, compareGenerated } from './compare-generated';

const PRELUDE = `const http = require('http'), net = require('net'), { once } = require('events');
  const ignore = () => {};
  const closed = (emitter) => new Promise((resolve) => emitter.on('error', ignore).on('close', resolve));
  async function each(server, messages, exchange) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    let count = 0;
    for (; count < messages.length; count++) await closed(exchange({ host: '127.0.0.1', port: server.address().port }, messages[count]));
    server.close();
    return count;
  }
  const sendRequests = (messages) => each(http.createServer((_, response) => response.end()), messages,
    (target, message) => net.connect(target).resume().end(message, 'latin1'));
  function sendResponses(messages) {
    const left = [...messages];
    const server = net.createServer((socket) => socket.on('error', ignore).resume().end(left.shift(), 'latin1'));
    return each(server, messages, (target) => http.get({ ...target, agent: false }, (response) => response.resume()));
  }`;

const RESTS = [
  'Host: a\r\nContent-Length: 2\r\n\r\nhi',
  'Host: a\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\nhi\r\n0\r\nA: b\r\n\r\n',
];
const NOISE = ['', ' ', '\t', '\r', '\n', '\r\n', ':', '\0', '\xa0', '\xff', '-', '9'.repeat(30)];

function mutants(random: Choices, firstLine: string): string {
  const messages = random.list(40, 40, () => {
    let text = `${firstLine}\r\n${random.pick(RESTS)}`;
    for (let edits = random.integer(1, 3); edits > 0; edits--) {
      const at = random.below(text.length);
      text = text.slice(0, at) + random.pick(NOISE) + text.slice(at + random.below(5));
    }
    return text;
  });
  return JSON.stringify(messages);
}

compareGenerated(
  PRELUDE,
  80,
  (random) => `log(await sendRequests(${mutants(random, 'POST /a HTTP/1.1')}));
    log(await sendResponses(${mutants(random, 'HTTP/1.1 200 OK')}));`,
);
