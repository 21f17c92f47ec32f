/** How the warnings about keys reach users. `every-key.slow.ts` tests when they occur. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cluster } from '../../src/api/cluster';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { minimalYaml } from '../../src/search/shrink/default-settings';
import { readSettings } from '../../src/server/config/settings';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { problemsIn, scenarioOf } from '../support/yaml-files';

const a = tempDirectoryPerTest();

const fileOf = (settings: string, rest = '') =>
  `duration: 1s\ncluster: { nodes: 5, ${settings} }\n${rest}`;
const warningsIn = (text: string) => readYaml('x.yaml', Buffer.from(text)).warnings;
const FSYNC = fileOf('replication: {}', 'disk: { fsync: 5ms }\nexpect: [noFalseRemovals]');
const PRESET = 'preset: production';

test.each([
  'run x.yaml --no-logs',
  'run x.yaml --no-logs --json',
  'validate x.yaml',
  'search x.yaml --no-faults --seeds 2 --jobs 1',
  'compare x.yaml --vary cluster.nodes=3,4 --seeds 1 --jobs 1',
])('%s warns once, and succeeds', async (command) => {
  a.here.write('x.yaml', FSYNC);
  const { code, stderr } = await runCli(a.here, ...command.split(' '));
  expect(stderr).toMatch(/^warning: x\.yaml:3:9: disk\.fsync: is ignored, .*`log`.*\n$/);
  expect(code).toBe(0);
});

test('compare warns about a varied key, but not about one that some combination uses', async () => {
  a.here.write('x.yaml', FSYNC);
  const vary = async (values: string) =>
    (await runCli(a.here, 'compare', 'x.yaml', '--seeds=1', '--jobs=1', '--vary', values)).stderr;
  expect(await vary('disk.fsync=1ms,2ms')).toContain(
    '--vary disk.fsync=2ms: disk.fsync: is ignored',
  );
  expect(await vary('cluster.storage.kind=memory,log')).toBe('');
});

test('validate warns about the config file of a real node', async () => {
  a.here.write('c.yaml', 'cluster: { membership: { protocol: phi, pause: 1s } }');
  const { stderr } = await runCli(a.here, 'validate', 'c.yaml');
  expect(stderr).toContain('c.yaml:1:41: cluster.membership.pause: is ignored');
});

test('cluster() warns once', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation();
  cluster({ nodes: 3, duration: '9s', disk: { fsync: '1ms' } })
    .at('1s')
    .crash('n1');
  cluster({ nodes: 3, replication: { forgetUnheard: true } });
  expect(warn.mock.calls).toEqual([
    [expect.stringMatching(/^disk\.fsync: is ignored/), 'RingsimWarning'],
    [expect.stringMatching(/^replication\.forgetUnheard: is ignored/), 'RingsimWarning'],
  ]);
  warn.mockRestore();
});

test("the keys for users' code apply to a program", async () => {
  a.here.write('app.js', '');
  const disk = 'disk: { latency: 1ms, fsync: 1ms, fileSystem: ext4, reorder: true }';
  const rest = `${disk}\nnetwork: { localhost: shared }\napps: [{ run: app.js }]`;
  a.here.write('x.yaml', fileOf(`${PRESET}, redis: { scripting: false }`, rest));
  expect(await runCli(a.here, 'validate', 'x.yaml')).toMatchObject({ code: 0, stderr: '' });
});

test('a key that applies in part of a range gets no warning', () => {
  expect(warningsIn(fileOf('replication: { r: 2..3, readFrom: quorum }'))).toEqual([]);
  expect(warningsIn(fileOf('replication: { n: 2..3, readFrom: quorum }'))).toEqual([]);
});

test.each([
  ['countTowardW', 'replication: { quorum: sloppy, hints: {} }', ''],
  ['offerRetry', `${PRESET}, replication: { antiEntropy: { every: 300ms } }`, ''],
  ['atomic', `${PRESET}, ring: operator`, ''],
  ['distribution', 'membership: { protocol: phi, pause: 1s }', ''],
])('a warning names %s for { %s }, but not in a reproducer', (name, settings, rest) => {
  const text = fileOf(settings, rest);
  expect(warningsIn(text)).toEqual([expect.stringContaining(name)]);
  expect(warningsIn(minimalYaml(scenarioOf(text)))).toEqual([]);
});

test.each([
  ['none overtakes', fileOf('', 'network: { reorder: 100% }')],
  ['introducers', fileOf(`${PRESET}, membership: { healLimit: 9ms }`)],
  ['individually', fileOf(`${PRESET}, ring: { preset: dstore }`)],
  ['versions', fileOf(PRESET, 'workload: { clients: 1, thinkTime: 1s, stamp: client }')],
  [
    'fewer nodes',
    'duration: 1s\ncluster: { nodes: 3, membership: { protocol: swim, suspicionMaxTimeoutMult: 3 } }',
  ],
])('a misleading value gets a warning with "%s"', (words, text) => {
  expect(warningsIn(text)).toEqual([expect.stringContaining(words)]);
});

test('the shipped scenarios get no warning, unless it explains their anomaly', () => {
  const directory = join(ROOT, 'testcases');
  const warned = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.yaml'))
    .filter((file) => warningsIn(readFileSync(join(directory, file), 'utf8')).length > 0);
  // It differs from its cure only in `pending`, without which `streamFrom` does nothing.
  expect(warned).toEqual([join('anomalies', 'S12-ring-changes-at-once.fault.yaml')]);
});

test('a TTL is ignored if the clients only read preloaded keys', () => {
  const warnings = (preload: boolean, mix: string) => {
    const load = `keys: { count: 5, preload: ${preload} }, mix: { ${mix} }, ttl: 1s`;
    return warningsIn(
      fileOf('replication: {}', `workload: { clients: 1, thinkTime: 1s, ${load} }`),
    );
  };
  expect(warnings(true, 'read: 100%').join()).toContain('workload.ttl: is ignored');
  expect(warnings(false, 'read: 100%')).toEqual([]);
  expect(warnings(true, 'read: 90%, put: 10%')).toEqual([]);
});

describe('an error', () => {
  test("about the mix has the file's key and line", () => {
    const workload = 'workload:\n  clients: 1\n  thinkTime: 1s\n  mix: { increment: 100% }';
    expect(problemsIn(fileOf('replication: {}', workload)).join()).toMatch(
      /:6:\d+: workload\.mix: /,
    );
  });

  test.each([
    ['replication: { r: 1, w: 1 }', 'replication.quorum: strict'],
    ['replication: { n: 1, w: 1 }', 'replication.r: 2'],
    ['replication: { w: 4 }', 'replication.n: 3'],
    ['replication: { tombstoneRetention: 1s }', 'replication.tombstoneGrace'],
    ['storage: { kind: log, batchTime: 1ms }', 'storage.fsync: always'],
    ['membership: { probeInterval: 100ms }', 'membership.probeTimeout'],
  ])('about { %s } names the value from the preset', (settings, value) => {
    const source = `(the production preset sets \`${value}\`)`;
    expect(problemsIn(fileOf(`${PRESET}, ${settings}`))).toEqual([expect.stringContaining(source)]);
    expect(() => readSettings('c', Buffer.from(`cluster: { ${settings} }`))).toThrow(source);
  });

  test('names a membership preset', () => {
    const text = fileOf('membership: { protocol: lifeguard, preset: wan, probeInterval: 1s }');
    expect(problemsIn(text).join()).toContain('the wan preset sets `membership.probeTimeout`');
  });

  test.each([
    `${PRESET}, replication: { r: 1, w: 1, quorum: strict }`,
    `${PRESET}, membership: { introducers: [n9] }`,
    `${PRESET}, replication: { tiemout: 1s }`,
    'replication: { w: 4 }',
  ])('about { %s } names no preset', (settings) => {
    expect(problemsIn(fileOf(settings))).toEqual([expect.not.stringContaining('preset')]);
  });

  test('is not caused by a default that has too many ticks', () => {
    expect(problemsIn(fileOf('membership: swim', 'tick: 10us'))).toEqual([]);
  });
});
