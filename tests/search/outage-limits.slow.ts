/** No fault that a search generates outlasts the patience of a correct client. */

import { cluster } from '../../src';
import type { FaultKindName } from '../../src/common/fault-kinds';
import { client, server } from '../support/programs';
import { scaledTrials, sweep } from '../support/trials';
import { search, serving, working } from './search-programs';

/** The first seeds have the longest outages, so CI runs only those. */
const runsOf = (pinned: number, all: number) => Math.max(...sweep([pinned], [all]));

test.each([
  ['inside withFaults', `eventually(() => call('store'), '6s')`, '10min'],
  ["the scenario's duration", `eventually(() => call('store'))`, '36s'],
] as const)('no outage outlasts a time limit: %s', (_, patient, duration) => {
  const apps = [serving('response.end();'), working(30, patient)];
  const kinds: FaultKindName[] = ['partition', 'restart', 'pause'];
  const runs = runsOf(4, 12);
  expect(search(cluster({ apps, duration }), runs, kinds)).toMatchObject({
    runs,
    unknown: 0,
    failures: [],
  });
});

test.each(sweep(['AbortSignal.timeout(10000)'], ['AbortSignal.timeout(2000)', 'undefined']))(
  'the faults of a run together do not outlast eventually, with the signal %s',
  (signal) => {
    const patient = client(`const http = await import('node:http');
const get = () => new Promise((resolve, reject) => http.get('http://store', { agent: false, signal: ${signal} }, resolve).on('error', reject));
assert.equal((await withFaults(() => eventually(get))).statusCode, 200);`);
    const apps = [serving('response.end();'), patient];
    const kinds: FaultKindName[] = ['partition', 'restart', 'pause', 'delay', 'reset'];
    const runs = scaledTrials(120);
    expect(search(cluster({ apps }), runs, kinds)).toMatchObject({ runs, failures: [] });
  },
);

test.each(sweep([20], [1]))(
  'the timeouts of fetch make no fault too long, in %i requests',
  (count) => {
    const patient = client(`const get = async () => (await fetch('http://store')).text();
await withFaults(async () => {
  for (let i = 0; i < ${count}; i++) assert.equal(await eventually(get), await sleep(1000, 'a'));
});`);
    const apps = [serving(`response.end('a');`), patient];
    const kinds: FaultKindName[] = ['partition', 'restart', 'pause', 'delay', 'reset'];
    const runs = runsOf(8, 240);
    expect(search(cluster({ apps }), runs, kinds)).toMatchObject({ runs, failures: [] });
  },
);

describe('a client with a timeout outlasts', () => {
  const patient = (timeoutMs: number, limit: string) =>
    client(`const get = async () => assert.ok((await fetch('http://store', { signal: AbortSignal.timeout(${timeoutMs}) })).ok);
await withFaults(async () => {
  for (let i = 0; i < 20; i++) await eventually(get, '${limit}'), await sleep(1000);
});`);

  test.each<FaultKindName>(['slow-disk', 'power-failure'])('%s', (kind) => {
    const writer = serving(
      `await fs.promises.writeFile('a', 'b', { flush: true }); response.end();`,
    );
    const apps = [writer, patient(10_000, '30s')];
    const runs = runsOf(8, 240);
    expect(search(cluster({ apps }), runs, [kind])).toMatchObject({ runs, failures: [] });
  });

  test.each<FaultKindName>(['upgrade', 'restart'])('a slow shutdown for %s', (kind) => {
    const source = `import http from 'node:http';
const listener = http.createServer((_, response) => response.end()).listen(80);
process.on('SIGTERM', () => { listener.close(); setTimeout(process.exit, 9000); });`;
    const apps = [server(source, { upgrade: server(source).run }), patient(1000, '15s')];
    const runs = runsOf(8, 240);
    const found = search(cluster({ apps }), runs, [kind, 'partition', 'reset']);
    expect(found).toMatchObject({ runs, failures: [] });
  });
});
