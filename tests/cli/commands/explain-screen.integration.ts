/** Every kind of explanation fits on one screen, and keeps to its key, member or request. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerReactor } from '../../../src/application/simulated-server/server-reactor';
import type { Cause } from '../../../src/explain/cause/cause-finder';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { pinned } from '../../support/pinned-settings';

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

async function explain(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCli(a.here, 'explain', ...args);
  expect(code).toBe(0);
  return stderr + stdout;
}

/** Returns the default explanation without its line breaks, after checking its height. */
async function screenOf(...args: string[]): Promise<string> {
  const text = await explain(...args);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(40);
  return text.replace(/\s+/g, ' ');
}

const STALE = `duration: 4s
cluster: { nodes: 3, replication: { r: 1, w: 1 } }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: old, coordinator: n1 }
    - { at: 2s, operation: put, key: k, value: new, coordinator: n2 }
    - { at: 3s, operation: read, key: k, coordinator: n1 }
faults: [{ at: 1500ms, partition: { groups: [n1, [n2, n3]] } }]
expect: [linearizable]
`;

test('a stale read has one picture, and --full has the others', async () => {
  a.here.write('x.yaml', STALE);
  const text = await screenOf('x.yaml');
  expect(text).toMatch(/Cause, .* The read is stale.* \[==\] .* Add --full/);
  expect(text).not.toMatch(/Read path|Causal chain|received from n3/);
  expect(await explain('x.yaml', '--full')).toMatch(/\[==\].*Read path.*Causal chain.*CUT/s);
});

test('several checks of one name share the screen', async () => {
  const limits = [1, 2, 3].map((rate) => `{ messageLoad: { atMost: ${rate}/10s } }`).join();
  a.here.write('x.yaml', `duration: 9s\ncluster: { nodes: 9 }\nexpect: [${limits}]`);
  expect((await screenOf('x.yaml')).match(/messageLoad: failed/g)).toHaveLength(3);
});

test("a course test keeps to the failed read's key", async () => {
  const store = readFileSync(join(ROOT, 'examples/quorum-store.ts'), 'utf8');
  a.here.write(
    'store.ts',
    store.replace(/^ {2}(onMembershipChange|private sendCopies)\(.*\{\n/gm, '$& return;\n'),
  );
  const args = [join(ROOT, 'testcases/read.conf'), '--store', 'store.ts'];
  const [, key] = /the read of ("\w+")/.exec(await screenOf(...args))!;
  // The table begins with the create of that key, among 99 others.
  const text = await explain(...args, '--check', 'availability', '--full');
  expect(new Set(text.match(/(?<=\b(Key|of)\s+)"\w+"/g))).toEqual(new Set([key]));
});

test.each([
  [
    'an invariant',
    "invariants: { calm: (nodes) => nodes.get('n1')?.count !== 60 || 'word '.repeat(900) },",
    '',
    /violated the invariant calm/,
  ],
  ['an exception', '', "if (count > 60) throw new Error('word '.repeat(900));", /The run crashed/],
])('%s with a long message leaves room for the steps', async (_, definition, line, expected) => {
  a.here.write(
    'mine.js',
    `module.exports = require('ringsim').protocol({
  name: 'mine',
  requests: { ping: {} },
  create(host) {
    let count = 0;
    if (host.self === 2) setInterval(() => host.call(1, { kind: 'ping' }, Infinity), 10);
    return {
      onRequest: {
        ping() {
          count++;
          ${line}
        },
      },
      inspect: () => ({ count }),
    };
  },
  ${definition}
});`,
  );
  a.here.write('x.yaml', 'duration: 1s\ncluster: { nodes: 2, membership: mine }');
  const text = await screenOf('x.yaml', '--protocol', 'mine.js');
  expect(text).toMatch(expected);
  expect(text).toMatch(/ping from n2 mine\.js:10 count/);
});

test('a race in a program names both requests, and no line that merely suffers from it', async () => {
  a.here.write(
    'mailer.js',
    `const sent = new Set();
    require('node:http').createServer(async ({ url }, response) => {
      if (!sent.has(url)) {
        await fetch('http://inbox' + url, { method: 'POST' });
        sent.add(url);
      }
      response.end();
    }).listen(80);`,
  );
  a.here.write(
    'inbox.js',
    `const seen = new Set();
    require('node:http').createServer(({ url }, response) => {
      if (seen.has(url))
        throw new Error(url.slice(1) + ' came twice');
      seen.add(url);
      response.end();
    }).listen(80);`,
  );
  a.here.write(
    'client.mjs',
    `const post = () => fetch('http://mailer/m1', { method: 'POST', signal: AbortSignal.timeout(500) });
    await new Promise((resolve) => setTimeout(resolve, 200));
    await post().catch(post);`,
  );
  a.here.write(
    'x.yaml',
    `apps:
  - { name: mailer, run: ./mailer.js }
  - { name: inbox, run: ./inbox.js }
  - { run: ./client.mjs, client: true }
faults: [{ at: 100ms, link: { from: mailer, to: inbox, hold: true, for: 800ms } }]`,
  );
  const text = await screenOf('x.yaml');
  expect(text).toContain('Two requests to mailer passed mailer.js:3 and waited at mailer.js:4');
  expect(text.match(/mailer\.js:4 POST \/m1 from client/g)).toHaveLength(2);
  expect(text).not.toMatch(/This code ran/);
});

test('of several overlaps, the report blames none, and counts the runs without one', async () => {
  a.here.write(
    'shop.js',
    `let stock = 1;
    require('node:http').createServer(async ({ url }, response) => {
      if (url === '/buy' && stock > 0) {
        await new Promise((resolve) => setTimeout(resolve, 20));
        stock--;
      }
      response.end(String(stock));
    }).listen(80);`,
  );
  a.here.write(
    'client.mjs',
    `const get = async (path) => (await fetch('http://shop/' + path)).text();
    const buyAfter = (ms) => new Promise((go) => setTimeout(go, ms)).then(() => get('buy'));
    await Promise.all([1000, 1100, 1200].map(buyAfter));
    if ((await get('stock')) < 0) throw new Error('oversold');`,
  );
  a.here.write(
    'x.yaml',
    `apps: [{ name: shop, run: ./shop.js }, { run: ./client.mjs, client: true }]
faults: [{ at: 900ms, link: { to: shop, hold: true, for: 400ms } }]`,
  );
  expect(await screenOf('x.yaml')).toMatch(
    /That is the last of 2 such overlaps\. An overlap can be harmless, but \d similar runs? that passed had none/,
  );
});

test("the fault generator's notes need --full, and count steps as the cause does", async () => {
  a.here.write(
    'x.yaml',
    'duration: 4s\ncluster: { nodes: 3 }\nexpect: [{ messageLoad: { atMost: 1/10s } }]',
  );
  const args = ['x.yaml', '--fault-kinds', 'slow-disk,clock'];
  expect(await screenOf(...args)).not.toContain('The fault generator');
  const [, added] = /The fault generator added (\d+) steps/.exec(await explain(...args, '--full'))!;
  const { cause } = (await runCli(a.here, 'explain', ...args, '--json')).json() as { cause: Cause };
  expect(cause.steps.length + cause.notNeeded.length).toBe(Number(added));
});

test("a missed time limit is the check's own", async () => {
  a.here.write(
    'x.yaml',
    `duration: 30s
cluster: { nodes: 5, membership: heartbeat }
faults: [{ at: 8s, crash: n3 }]
expect: [{ detectionTime: { all: 1s } }]`,
  );
  expect(await screenOf('x.yaml', '--no-reruns')).toContain(
    '22 s had passed, and the check allows 1 s for removal by all nodes.',
  );
});

test('an unknown outcome that reached the client is not blamed on its way there', async () => {
  a.here.write(
    'x.yaml',
    pinned(`seed: 9019
duration: 12s
cluster: { nodes: 4, replication: { timeout: 160ms } }
network: { latency: { distribution: uniform, min: 10ms, max: 40ms } }
workload: { clients: 2, keys: 5, from: 3s, ratePerClient: 5/s, retries: 0 }
expect: [{ availability: { atLeast: 99% } }]`),
  );
  const text = await screenOf('x.yaml', '--no-reruns');
  expect(text).toMatch(/others may have applied it.* but received 1\..* 2 rejected it/);
  expect(text).not.toMatch(/in time|network\.latency/);
});

test('a timeout is not blamed on a round that had ended before its request', async () => {
  a.here.write(
    'x.yaml',
    `duration: 16s
cluster: { nodes: 3, preset: production }
workload:
  operations:
    - { at: 5s, operation: increment, key: k, value: '1', coordinator: n1 }
    - { at: 9s, operation: read, key: k, coordinator: n1 }
faults: [{ at: 4s, crash: n3 }, { at: 8500ms, crash: n2 }]`,
  );
  const text = await screenOf('x.yaml', '--check', 'availability');
  expect(text).toMatch(/to n3 was dropped at (9|10)\.\d+ s/);
  expect(text).not.toMatch(/at 5\.\d+ s/);
});

test("a member's silence begins when its last heartbeat arrived", async () => {
  a.here.write(
    'x.yaml',
    `duration: 25s
cluster: { nodes: 2, membership: { fail: 2s, remove: 3s } }
faults: [{ at: 20s, link: { loss: 100%, from: n2 } }]
expect: [{ noFalseRemovals: { underFaults: true } }]`,
  );
  expect(await screenOf('x.yaml')).toMatch(/no new heartbeat from n2 since 20\.001 s\..*`remove`/);
});

test('each change of a key names its operation, and a write that ran twice stands out', async () => {
  // A correct server applies no write twice, so this one accepts the network's duplicates.
  const server = ServerReactor.prototype as unknown as { isDuplicate(): boolean };
  jest.spyOn(server, 'isDuplicate').mockReturnValue(false);
  a.here.write(
    'x.yaml',
    `seed: 500035
duration: 7s
cluster: { nodes: 3, preset: production, knobs: { retriesRepliesPerGeneration: 1 }, later: [n2, n3] }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms }, loss: 2%, selfMessages: local }
disk: { copyOnWrite: true }
workload:
  { clients: 4, libraryClients: 2, keys: 2, from: 3s, thinkTime: 120ms,
    mix: { read: 40%, delete: 10%, put: 20%, setIfAbsent: 5%, compareAndSet: 5%, increment: 20% } }
faults:
  - { at: 4s, link: { hold: true, from: n1, messages: [answer], for: 400ms } }
  - { at: 5300ms, disk: { nodes: n1, full: true } }
  - { at: 5400ms, disk: { nodes: n1, full: false } }
  - { at: 5700ms, link: { duplicate: 30% } }
expect: [linearizable]`,
  );
  const text = await screenOf('x.yaml', '--no-reruns');
  expect(text).toContain('Client 4\'s delete of "k2" (request 18) took effect twice');
  expect(text).toMatch(
    /stored client 4's delete of "k2" \(request 18\), again .* stored client 4's increment/,
  );
  expect(text).not.toContain('stored a copy');
});
