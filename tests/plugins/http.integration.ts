/** HTTP between nodes, under faults. */

import { loadScenario, runScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

/** Every node counts the requests that it serves, and n1 makes one each second. */
const PLUGIN = `const { fields } = require('ringsim'), http = require('node:http');
  module.exports = { name: 'counter', async: true, ownsNode: true,
    events: { logged: { fields: { line: fields.json() } } },
    create(host) {
      const log = (line) => host.record({ kind: 'logged', line });
      let count = 0;
      http.createServer((_, response) => { log('served'); response.end(String(++count)); }).listen(80);
      if (host.self === 1) setInterval(() => SEND.then(log, (error) => log(error.cause?.code ?? error.name)), 1000);
      return { inspect: () => ({ count }) };
    },
    invariants: { unused: (nodes) => nodes.get('n2')?.count !== 1 } };`;
const FETCH = `fetch('http://n2/vote?id=7', { method: 'POST', signal: AbortSignal.timeout(100) })
  .then((response) => response.text())`;
const GET = `new Promise((resolve) => {
  const request = http.get('http://n2/', (response) => response.resume().on('end', () => resolve(request.reusedSocket)));
})`;

function run(send: string, faults: string) {
  a.here.write('plugin.js', PLUGIN.replace('SEND', send));
  a.here.write(
    'x.yaml',
    `protocol: ./plugin.js\nduration: 3500ms\ncluster: { nodes: 2 }\nfaults: [${faults}]`,
  );
  const { events } = runScenario(loadScenario(a.here.at('x.yaml')), { seed: 1 });
  return events.where({ kind: 'storeEvent' }).map(({ fields }) => fields['line']);
}

test.each([
  ['POST /vote', ['TimeoutError', 'served', 'served', '2', 'served', '3']],
  ['200 POST /vote', ['served', 'TimeoutError', 'served', '2', 'served', '3']],
])('a client times out in the same way if "%s" is late', (name, expected) => {
  expect(
    run(FETCH, `{ at: 500ms, link: { for: 700ms, messages: [${name}], hold: true } }`),
  ).toEqual(expected);
});

test('a server that is down refuses, and its next boot serves again', () => {
  expect(run(FETCH, '{ at: 1500ms, crash: { nodes: n2, restartAfter: 1s } }')).toEqual([
    ...['served', '1', 'ECONNREFUSED', 'served', '1'],
  ]);
});

test("a boot does not inherit the connections of the last one's agent", () => {
  const lines = run(GET, '{ at: 2200ms, crash: { nodes: n1, restartAfter: 10ms } }');
  expect(lines.filter((line) => line !== 'served')).toEqual([false, true, false]);
});

test.each([
  [JSON.stringify('{ "term":\n3 }'), 'POST /vote { "term": 3 }'],
  [`'x'.repeat(100)`, `POST /vote ${'x'.repeat(60)}...`],
  ['Buffer.from([0, 255])', 'POST /vote 2 bytes'],
])('an explanation shows a short form of the body %s', async (body, expected) => {
  run(`fetch('http://n2/vote?id=7', { method: 'POST', body: ${body} }).then(String)`, '');
  const { stdout } = await runCli(a.here, 'explain', 'x.yaml', '--seed', '1', '--full');
  // A long word may be wrapped within its column.
  expect(stdout.replace(/\s+/g, '')).toContain(expected.replaceAll(' ', ''));
});

test('fetch tells an end from a reset if a crash cuts a body short', () => {
  a.here.write(
    'plugin.js',
    `const http = require('node:http');
    module.exports = require('ringsim').protocol({ name: 'cut', events: { failed: {} }, create(host) {
      const note = ({ message, cause }) => host.record({ kind: 'failed', line: message + ' ' + cause.code });
      if (host.self === 2) http.createServer((_, response) => response.write('a')).listen(80);
      else for (let i = 0; i < 12; i++)
        setTimeout(() => fetch('http://n2').then((response) => response.text()).catch(note), 20);
      return {};
    } });`,
  );
  const yaml = 'duration: 1s\ncluster: { nodes: 2 }\nfaults: [{ at: 100ms, crash: n2 }]';
  a.here.write('x.yaml', `protocol: ./plugin.js\n${yaml}`);
  const { events } = runScenario(loadScenario(a.here.at('x.yaml')), { seed: 1 });
  const lines = events.where({ kind: 'storeEvent' }).map(({ fields }) => fields['line']);
  expect(new Set(lines)).toEqual(new Set(['terminated ECONNRESET', 'terminated UND_ERR_SOCKET']));
});
