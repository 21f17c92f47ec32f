import { join } from 'node:path';
import { cluster } from '../../src/api/cluster';
import { Simulation } from '../../src/api/simulation/simulation';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import { isPreloaded, networkOf } from '../../src/scenario/model/realistic';
import type { Scenario } from '../../src/scenario/model/scenario';
import { generateScenario } from '../../src/search/generate/generate-scenario';
import { verdictsOf } from '../support/anomalies';
import { withNodes } from '../../src/search/shrink/remove-nodes';
import { IOREDIS, linkPackages } from '../support/app-runs';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { scenarioOf } from '../support/yaml-files';

const a = tempDirectoryPerTest();
const OFF = 'realistic: false\n';
const PLAIN = 'nodes: 3, replication: {}';
const PRODUCTION = 'nodes: 3, preset: production';
const ZONES = 'nodes: 6, zones: 3, replication: {}';
const TIMEOUT_TICKS = 1000;

function file(nodes: string, workload = '', network = '', faults = ''): string {
  return `duration: 5s
cluster: { ${nodes} }
network: { ${network} }
workload: { clients: 3, ratePerClient: 20/s, from: 1s, to: 2s, ${workload} }
faults: [${faults}]\n`;
}

function operationsOf(text: string) {
  return new Simulation(scenarioOf(text), { seed: 1 }).finishSilently().operations;
}

describe('the key', () => {
  test('stands for five others, also when a scenario is written back', () => {
    const workload = 'keys: { count: 20, preload: true }, zones: [a, b, c], failover: spread';
    const network = 'selfMessages: local, refuseConnections: true';
    const crash = '{ at: 1500ms, crash: n1 }';
    const text = file(ZONES, '', '', crash);
    expect(operationsOf(text)).toEqual(operationsOf(OFF + file(ZONES, workload, network, crash)));
    for (const scenario of [scenarioOf(text), scenarioOf(OFF + text)])
      expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
  });

  test('yields to each explicit key', () => {
    const workload = 'keys: { count: 20, preload: false }, zones: [], failover: next';
    const text = file(ZONES, workload, 'selfMessages: network, refuseConnections: false');
    expect(operationsOf(text)).toEqual(operationsOf(OFF + file(ZONES)));
  });

  test('is an option of cluster(), and is off in the course', () => {
    const options = { nodes: 3, replication: {} };
    expect(cluster(options).realistic).toBe(true);
    expect(cluster({ ...options, realistic: false }).realistic).toBeUndefined();
    expect(cluster({ ...options, tick: 'course', duration: '9 ticks' }).realistic).toBeUndefined();
  });

  test('is varied by a search, except for the keys that the scenario sets', () => {
    const tried = (text: string) => {
      const runs = Array.from({ length: 24 }, (_, i) => generateScenario(scenarioOf(text), `${i}`));
      const settings = runs.map((run) => {
        const { selfMessages, refuseConnections } = networkOf(run);
        return [isPreloaded(run), selfMessages === 'local', refuseConnections === true].join();
      });
      return [...new Set(settings)].sort();
    };
    expect(tried(file(PLAIN))).toEqual([
      'false,false,false',
      'false,true,true',
      'true,false,false',
      'true,true,true',
    ]);
    const network = 'selfMessages: local, refuseConnections: false';
    expect(tried(file(PLAIN, 'keys: { count: 9, preload: true }', network))).toEqual([
      'true,true,false',
    ]);
  });

  test('lets time pass for a program that polls itself', () => {
    const scenario = scenarioOf(file(PLAIN));
    const apps = [{ run: 'client.js', client: true }] as unknown as NonNullable<Scenario['apps']>;
    expect(networkOf({ ...scenario, apps }).selfMessages).toBe('network');
  });

  test('puts the clients on the sides of a partition between zones', () => {
    const cut = '{ at: 0s, partition: { groups: [{ zone: a }, { zone: [b, c] }] } }';
    const listed = scenarioOf(file(ZONES, 'zones: [a, b, c]', '', cut));
    expect(scenarioOf(file(ZONES, '', '', cut)).faults).toEqual(listed.faults);
  });

  test('lets shrinking remove a whole zone', () => {
    const { workload } = withNodes(scenarioOf(file(ZONES)), [1, 2, 5]);
    expect(workload).toMatchObject({ clients: { zones: ['a', 'c'] } });
  });
});

describe('preloading by default', () => {
  const kindsOf = (text: string) => [...new Set(operationsOf(text).map((each) => each.operation))];

  test.each([
    ['keys: 2, mix: { read: 100% }', true],
    ['keys: 2, mix: { read: 50%, delete: 50% }', false],
    ['keys: 2, mix: { read: 50%, put: 50% }', false],
    ['keys: 1000, mix: { read: 50%, put: 50% }', true],
    ['keys: 1000, mix: { put: 100% }', false],
  ])('with { %s } is %s', (workload, expected) => {
    expect(isPreloaded(scenarioOf(file(PLAIN, workload)))).toBe(expected);
  });

  test('lets a run reach its mix', () => {
    expect(kindsOf(file(PLAIN, 'keys: 1000, mix: { read: 100% }'))).toEqual(['read']);
  });

  test('holds no client back for a cluster that has not formed', () => {
    const cut = '{ at: 0s, partition: { groups: [[n1, n2], [n3]] } }';
    const text = (keys: string) => file(`${PLAIN}, ring: auto`, `keys: ${keys}`, '', cut);
    expect(kindsOf(text('{ count: 20, preload: true }'))).toEqual([]);
    expect(kindsOf(text('20'))).toContain('create');
  });

  test('keeps the writes of clients that started before the cluster had formed', () => {
    const text = file(PRODUCTION, 'keys: 50').replace('from: 1s', 'from: 0s');
    const checked = `${text}disk: { fsync: 20ms }\nexpect: [linearizable]`;
    expect(verdictsOf(checked, '1')).toEqual(['linearizable: pass']);
    const late = operationsOf(text).filter(({ invokedAt }) => invokedAt > 1000);
    expect(late.filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
  });
});

describe('failover', () => {
  /** Returns the share of the operations after the crash of n1 that the busiest node coordinates. */
  function busiestShare(nodes: string, workload: string): number {
    const text = `duration: 3s
cluster: { ${nodes} }
workload: { clients: 60, ratePerClient: 4/s, from: 1s, mix: { read: 100% }, ${workload} }
faults: [{ at: 1500ms, crash: n1 }]`;
    const late = operationsOf(text).filter((each) => each.invokedAt > 2000 && each.coordinator);
    const counts = ['n2', 'n3'].map(
      (node) => late.filter((each) => each.coordinator === node).length,
    );
    return Math.max(...counts) / late.length;
  }

  test.each([
    [PLAIN, ''],
    [PRODUCTION, 'libraryClients: 60,'],
  ])('of { %s } and { %s } is even only with spread', (nodes, workload) => {
    expect(busiestShare(nodes, `${workload} failover: next`)).toBeGreaterThan(0.6);
    expect(busiestShare(nodes, workload)).toBeLessThan(0.6);
  });
});

describe('refused connections', () => {
  function waits(nodes: string, workload: string, network: string, faults: string): boolean {
    const operations = operationsOf(file(nodes, workload, network, faults));
    return operations.some((each) => each.completedAt! - each.invokedAt >= TIMEOUT_TICKS);
  }

  const CRASH = '{ at: 1500ms, crash: n1 }';
  const RESTART = '{ at: 1500ms, crash: { nodes: n1, restartAfter: 10ms } }';
  const LIBRARY = 'libraryClients: 3';

  test.each([
    [PLAIN, '', CRASH],
    [PLAIN, '', '{ at: 1500ms, leave: n1 }'],
    // The clients have no connection yet.
    [PLAIN, '', '{ at: 900ms, crash: n1 }'],
    [`${PLAIN}, coordinator: server`, '', RESTART.replace('n1', 'c0').replace('10ms', '200ms')],
    [PRODUCTION, '', '{ at: 1500ms, stop: n1 }'],
    [PRODUCTION, 'grpcClients: 3', CRASH],
    [PRODUCTION, LIBRARY, CRASH],
    [PRODUCTION, LIBRARY, '{ at: 900ms, crash: n1 }'],
    // The node is still starting when the clients do.
    [
      PRODUCTION,
      '',
      `{ at: 800ms, disk: { nodes: n1, slow: 1s } }, ${RESTART.replace('1500', '900')}`,
    ],
  ])('spare { %s } and { %s } a timeout after %s', (nodes, workload, faults) => {
    expect(waits(nodes, workload, 'refuseConnections: false', faults)).toBe(true);
    expect(waits(nodes, workload, '', faults)).toBe(false);
  });

  test.each([
    '{ at: 1500ms, crash: { nodes: n1, unsynced: lost } }',
    '{ at: 1500ms, pause: n1 }',
    `{ at: 1499ms, partition: { groups: [[n1], [c1]], oneWay: true } }, ${CRASH}`,
    `{ at: 1499ms, link: { from: n1, to: c1, loss: 100% } }, ${CRASH}`,
  ])('do not follow %s', (faults) => {
    expect(waits(`${PLAIN}, storage: { kind: log }`, '', '', faults)).toBe(true);
  });

  test('reach the peers, which forward a write to the next replica at once', () => {
    const onlyN1 = (network: string) =>
      operationsOf(
        file(PRODUCTION, 'mix: { update: 100% }', network, '{ at: 1500ms, crash: n3 }').replace(
          'clients: 3',
          'clients: 1',
        ),
      ).map((each) => each.completedAt! - each.invokedAt);
    expect(Math.max(...onlyN1('refuseConnections: false'))).toBeGreaterThan(100);
    expect(Math.max(...onlyN1(''))).toBeLessThan(100);
  });

  test('let a write that is never repeated try another node, unless it may have been sent', () => {
    const unknownWith = (faults: string) =>
      operationsOf(file(PRODUCTION, 'mix: { put: 100% }', '', faults)).filter(
        ({ outcome }) => outcome === 'unknown',
      );
    expect(unknownWith('{ at: 900ms, crash: n1 }')).toEqual([]);
    expect(unknownWith('{ at: 900ms, crash: { nodes: n1, unsynced: lost } }')).not.toEqual([]);
  });

  test('fail no request that a stopping node has accepted', () => {
    const text = file(PRODUCTION, 'retries: 0', 'latency: 20ms', '{ at: 1500ms, stop: n1 }');
    const accepted = operationsOf(text).filter((each) => each.invokedAt < 1480);
    expect(accepted.filter((each) => each.outcome !== 'ok')).toEqual([]);
  });
});

describe('the commands', () => {
  const cli = (line: string) => runCli(a.here, ...line.split(' '));

  test('save, replay, shrink and compare a realistic run', async () => {
    const text = file(PLAIN, 'retries: 0', '', '{ at: 900ms, crash: n1 }');
    a.here.write('s.yaml', `${text}expect: [{ availability: { atLeast: 100% } }]`);
    expect((await cli('run s.yaml --save saved')).code).toBe(1);
    expect((await cli('replay saved')).lastLine).toContain('The replay is identical');
    expect((await cli('shrink s.yaml --out out')).code).toBe(0);
    expect(await cli('run out/shrunk.yaml')).toMatchObject({ code: 1, stderr: '' });
    const { stdout } = await cli('compare s.yaml --vary realistic=false,true --seeds 1 --jobs 1');
    expect(stdout).toContain('selfMessages');
  });

  test.each([PLAIN, PRODUCTION])('explain a refusal by { %s } as such', async (nodes) => {
    const text = file(nodes, 'retries: 0', '', '{ at: 900ms, crash: n1 }');
    a.here.write('s.yaml', `${text}expect: [{ availability: { atLeast: 100% } }]`);
    const { stdout } = await cli('explain s.yaml --no-reruns');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/was closed or refused\..* because n1 crashed/);
  });

  test('skip the parts that a custom store lacks', async () => {
    const store = `store: ${join(__dirname, '../../examples/quorum-store.ts')}\n`;
    a.here.write('s.yaml', store + file(PLAIN, 'keys: 2', '', '{ at: 1500ms, crash: n1 }'));
    expect(await cli('run s.yaml')).toMatchObject({ code: 0, stderr: '' });
  });

  test('run a Redis client, whose connection is refused too', async () => {
    linkPackages(a.here.path);
    a.here.write(
      'app.mjs',
      `${IOREDIS}import { connect } from 'node:net';
await redis.set('k', 'v');
const [host, port] = process.env.ADDRESSES.split(',')[0].split(':');
const error = await new Promise((resolve) => connect(+port, host).on('error', resolve));
always(error.code === 'ECONNREFUSED' && (await redis.get('k')) === 'v', 'is refused');`,
    );
    const env = '{ REDIS_URL: $REDIS_URL, ADDRESSES: $ADDRESSES }';
    const apps = `apps: [{ run: ./app.mjs, at: 2s, env: ${env} }]`;
    a.here.write('s.yaml', file(PRODUCTION, '', '', '{ at: 1500ms, crash: n1 }') + apps);
    expect(await cli('run s.yaml')).toMatchObject({ code: 0, stderr: '' });
  });
});
