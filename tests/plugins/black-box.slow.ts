/** A store whose operations are HTTP requests to an unmodified server on its own node. */

import { loadScenario, runScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

/** n1 has the data, and the others forward to it. With `CACHE`, they remember what they have read. */
const SERVER = `const data = new Map(), { PRIMARY, CACHE } = process.env;
require('node:http').createServer(async (request, response) => {
  const { method, url } = request;
  let body = '';
  for await (const chunk of request) body += chunk;
  if (PRIMARY && !(method === 'GET' && data.has(url))) {
    return fetch(PRIMARY + url, { method, body: body || undefined }).then(async (reply) => {
      const text = await reply.text();
      if (CACHE && reply.ok) data.set(url, body || text);
      response.writeHead(reply.status).end(text);
    }).catch(() => response.writeHead(502).end());
  }
  if (method === 'PUT') data.set(url, body);
  response.writeHead(data.has(url) ? 200 : 404).end(data.get(url));
}).listen(4000);`;

const blockWith = (text: string) =>
  codeBlocksOf('docs/guides/custom-stores.md').find(({ content }) => content.includes(text))!
    .content;
const ON_OPERATION = blockWith('async onOperation');

const ADAPTER = `module.exports = { name: 'black-box', async: true, ownsNode: true,
  operations: ['read', 'put'], tolerates: ['delay', 'partition'],
  create({ self }) {
    Object.assign(process.env, { PRIMARY: self === 1 ? '' : 'http://n1:4000', CACHE: IS_CACHED });
    require('./server');
    return { ${ON_OPERATION} };
  } };`;
const CLIENTS = blockWith('retries: 0').replace('expect: [linearizable]', '');

function load(yaml: string, isCached = false, adapter = ADAPTER) {
  a.here.write('server.js', SERVER);
  a.here.write('adapter.js', adapter.replace('IS_CACHED', isCached ? "'yes'" : "''"));
  a.here.write(
    'x.yaml',
    `store: ./adapter.js\nduration: 2s\ncluster: { nodes: 3, replication: {} }\nexpect: [linearizable]\n${yaml}`,
  );
  return loadScenario(a.here.at('x.yaml'));
}

async function cli(command: string) {
  const { code, stdout, stderr } = await runCli(a.here, ...command.split(' '));
  return `exit ${code}: ${stdout}${stderr}`.replace(/\s+/g, ' ');
}

test.each([
  ['a timed run', 'run x.yaml --seed 1 --no-logs', /^exit 0/, /^exit 1.*linearizable/],
  [
    'the explorer',
    'search x.yaml --faults --jobs 1 --fail-fast --seeds 2 --out found.json',
    /^exit 0.*Checked: linearizable/,
    /^exit 1.*linearizable.*(PUT|POST) \/.* from n\d.*Faults needed/,
  ],
])('%s passes a correct server, and finds a stale cache', async (_, command, passed, failed) => {
  load(CLIENTS);
  expect(await cli(command)).toMatch(passed);
  if (command.includes('found.json'))
    expect(a.here.read('found.json')).toMatch(/"schedules": ?\d\d/);
  load(CLIENTS, true);
  expect(await cli(command)).toMatch(failed);
});

const LATE_WRITE = `workload:
  operations:
    - { at: 200ms, operation: put, key: k, value: late, coordinator: n2 }
    - { at: 1500ms, operation: read, key: k, coordinator: n3 }
faults: [{ at: 100ms, partition: { groups: [n1, n2], for: 500ms } }]`;

test('a call that times out is unknown, so a later read may see its write', () => {
  const { operations, expected } = runScenario(load(LATE_WRITE));
  expect(operations).toMatchObject([{ outcome: 'unknown' }, { outcome: 'ok', value: 'late' }]);
  expect(expected).toMatchObject([{ result: 'pass' }]);
});

test("the guide's adapter survives a server that is not listening", () => {
  const scenario = load(LATE_WRITE, false, ADAPTER.replace('localhost:4000', 'localhost:4001'));
  expect(runScenario(scenario).operations[0]).toMatchObject({ outcome: 'unknown' });
});

test('a rejection fails the run, unless it is a timeout', () => {
  const uncaught = ADAPTER.replace('.catch(() => [])', '');
  const { operations } = runScenario(load(LATE_WRITE, false, uncaught));
  expect(operations[0]).toMatchObject({ outcome: 'unknown' });
  const scenario = load(LATE_WRITE, false, uncaught.replace('localhost:4000', 'localhost:4001'));
  expect(() => runScenario(scenario)).toThrow('fetch failed');
});

test('late responses fail a correct server only if clients retry, and the report says so', async () => {
  const yaml = `${CLIENTS.replace('10/s, keys: 2', '20/s, keys: 1')}
faults: [{ at: 100ms, link: { latency: 150ms, messages: [200 PUT /k1], for: 1s } }]`;
  load(yaml);
  expect(await cli('run x.yaml --seed 1 --no-logs')).toMatch(/^exit 0/);
  load(yaml.replace(', retries: 0', ''));
  expect(await cli('run x.yaml --seed 1 --no-logs')).toMatch(/^exit 1.*`workload.retries: 0`/);
});

test('an error names the member that rules out an operation', () => {
  const scenario = load(CLIENTS, false, ADAPTER.replace("operations: ['read', 'put'],", ''));
  expect(() => runScenario(scenario)).toThrow(/create cannot have the result.*`operations`/);
});
