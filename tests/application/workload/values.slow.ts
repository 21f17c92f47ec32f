import { runScenario } from '../../../src';
import { isPreload } from '../../../src/hash-table/messages/request-numbers';
import { Simulation } from '../../../src/api/simulation/simulation';
import { PaddingDigest } from '../../../src/application/workload/values';
import { cluster } from '../../../src/index';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { QUORUM } from '../../support/examples';
import { runCli } from '../../support/run-cli';
import { shrinkFailure } from '../../support/shrink-helpers';
import { problemsIn, scenarioOf, unmetOf } from '../../support/yaml-files';

const a = tempDirectoryPerTest();
const PLAIN = 'replication: {}';
const PRODUCTION = 'preset: production';

function file(settings: string, workload: string, rest = ''): string {
  return `duration: 3s
realistic: false
cluster: { nodes: 3, ${settings} }
workload: { clients: 3, ratePerClient: 20/s, from: 2s, keys: { count: 20, preload: true }, ${workload} }
${rest}`;
}

function run(text: string) {
  return new Simulation(scenarioOf(text), { seed: 1 }).finishSilently();
}

function valuesOf({ operations }: ReturnType<typeof run>, kind: string): string[] {
  return operations.flatMap(({ operation, outcome, value = '' }) =>
    operation === kind && outcome === 'ok' ? value : [],
  );
}

describe('values', () => {
  test.each([
    [PLAIN, ''],
    ['replication: { clock: vector }, storage: { kind: lsm }', ''],
    [PRODUCTION, ', libraryClients: 1, grpcClients: 1'],
  ])('have the size and stay unique with %s', (settings, clients) => {
    const workload = `valueSize: 5kB, mix: { read: 50%, put: 50% }${clients}`;
    const check = settings === PRODUCTION ? 'linearizable' : 'readsWereWritten';
    const done = run(file(settings, workload, `expect: [${check}]`));
    const puts = valuesOf(done, 'put');
    const reads = valuesOf(done, 'read');
    expect(new Set([...puts, ...reads].map(({ length }) => length))).toEqual(new Set([5_000]));
    expect(new Set(puts).size).toBe(puts.length);
    expect(reads).toContain('0'.padEnd(5_000, 'x'));
    expect(unmetOf(done)).toEqual([]);
  });

  test.each(['put', 'read'] as const)('of a %s cover a range, in the library', (kind) => {
    const scenario = cluster({
      nodes: 3,
      duration: '3s',
      replication: {},
      workload: {
        clients: 1,
        ratePerClient: '50/s',
        from: '2s',
        keys: { count: 50, preload: true },
        mix: { [kind]: '100%' },
        valueSize: { min: '10B', max: '12B' },
      },
    });
    const done = new Simulation(scenario, { seed: 1 }).finishSilently();
    expect(new Set(valuesOf(done, kind).map(({ length }) => length))).toEqual(
      new Set([10, 11, 12]),
    );
  });

  test('are linearizable in every kind of command, and the owner of a lock stays short', () => {
    const mix = 'compareAndSet: 20%, change: 20%, lock: 20%, script: 20%, transaction: 20%';
    const workload = `valueSize: 5kB, libraryClients: 1, grpcClients: 1, mix: { ${mix} }`;
    const done = run(file(PRODUCTION, workload, 'expect: [linearizable]'));
    const owners = done.operations.filter(({ key }) => key === 'lock');
    expect(unmetOf(done)).toEqual([]);
    expect(owners.map(({ value }) => value).join()).toMatch(/^[^x]*v\d[^x]*$/);
  });

  test('stay integers if the mix has increments', () => {
    const workload = 'valueSize: 5kB, mix: { put: 50%, increment: 50% }';
    const { operations } = run(file(PRODUCTION, workload));
    expect(operations.filter(({ outcome }) => outcome === 'fail')).toEqual([]);
  });

  test('survive a power failure in the log and its snapshots', () => {
    const crash = 'faults: [{ at: 1s, crash: { random: 3, unsynced: torn, restartAfter: 10ms } }]';
    const settings = `${PLAIN}, storage: { kind: log, snapshotEvery: 5 }`;
    const done = run(file(settings, 'valueSize: 50kB, mix: { read: 100% }', crash));
    expect(new Set(valuesOf(done, 'read'))).toEqual(new Set(['0'.padEnd(50_000, 'x')]));
  });

  test('that differ in name or size have different digests', () => {
    const digests = ['v1.1'.padEnd(99, 'x'), 'v1.2'.padEnd(99, 'x'), 'v1.1'.padEnd(98, 'x')].map(
      (value) => {
        const digest = new PaddingDigest();
        digest.addText(value);
        return digest.low;
      },
    );
    expect(new Set(digests).size).toBe(3);
  });
});

test.each([
  ['2MB', 'from 1B to 1000000B'],
  ['{ min: 2kB, max: 1kB }', '`max` must be at least `min`'],
])('rejects a size of %s', (size, problem) => {
  expect(problemsIn(file(PLAIN, `valueSize: ${size}`)).join()).toContain(problem);
});

test.each([
  [PLAIN, 'acknowledgedWritesSurvive, noLostUpdates'],
  [PRODUCTION, 'linearizable'],
])('with %s, the heap need not hold every value that was written', (settings, checks) => {
  // The clients write over 500 MB.
  const workload = '{ clients: 3, from: 2s, ratePerClient: 20/s, keys: 5, valueSize: 1MB }';
  a.here.write(
    'x.yaml',
    `duration: 20s\ncluster: { nodes: 3, ${settings} }\nworkload: ${workload}\nexpect: [${checks}]`,
  );
  const { lastLine } = a.here.shell(
    `NODE_OPTIONS=--max-old-space-size=300 '${process.execPath}' ./Application run x.yaml`,
  );
  expect(lastLine).toContain('Replay: ');
});

test('the size counts for CPUs', () => {
  const latencyOf = (size: string) => {
    const settings = `${PLAIN}, cpu: { perMessage: 0s, perKilobyte: 1ms }`;
    const done = run(file(settings, `valueSize: ${size}, mix: { put: 100% }`));
    return done.measures.keyValue!.writeLatency!.p50;
  };
  // The coordinator and then a replica handle the value.
  expect(latencyOf('3kB') - latencyOf('1B')).toBeGreaterThanOrEqual(5);
});

test('the size of preloaded values counts for the memory limit', () => {
  const missesKeys = (size: string) => {
    const text = file('replication: { maxMemory: 100kB }', `valueSize: ${size}`);
    const { events } = runScenario(scenarioOf(text), { events: 'outcomes' });
    return events
      .where({ kind: 'completed' })
      .some((each) => isPreload(each) && each.outcome !== 'ok');
  };
  expect([missesKeys('1kB'), missesKeys('10kB')]).toEqual([false, true]);
});

describe('the loss of a node', () => {
  const KEYS = 200;
  // Each sender has its own bandwidth, so the cluster has only one source.
  const losing = (workload: string, link: string) => `duration: 30s
cluster: { nodes: 2, ${PRODUCTION}, replication: { n: 2, r: 2, w: 1 } }
workload: { clients: 1, ratePerClient: 1/min, from: 2s, keys: { count: ${KEYS}, preload: true }, mix: { read: 100% }${workload} }
faults: [${link}{ at: 3s, crash: { nodes: n2, wipe: true, restartAfter: 1s } }]`;

  test.each([
    [10_000, 1_000_000],
    [20_000, 500_000],
  ])('with values of %i bytes and %i bytes per second takes bytes over bandwidth', (size, rate) => {
    const link = `{ at: 0s, link: { bandwidth: ${rate}B } }, `;
    const { keyValue, notes = [] } = run(losing(`, valueSize: ${size}B`, link)).measures;
    const { underReplicatedTicks, keysAtEnd, bytesMoved } = keyValue!.replication!;
    // The node is down for 1 s, and then waits for twice the operation timeout.
    const copySeconds = underReplicatedTicks / 1_000 - 11;
    expect(keysAtEnd).toBe(0);
    expect(bytesMoved / (KEYS * size)).toBeCloseTo(1, 1);
    expect(copySeconds / ((KEYS * size) / rate)).toBeCloseTo(1, 1);
    expect(notes.join()).not.toMatch(/valueSize|bandwidth/);
  });

  test.each([
    ['', 'set workload.valueSize'],
    [', valueSize: 1kB', 'link: { bandwidth: 100MB }'],
  ])('gets a note with "%s" and no bandwidth', async (workload, fix) => {
    a.here.write('s.yaml', losing(workload, ''));
    const { stdout } = await runCli(a.here, 'run', 's.yaml', '--no-logs');
    expect(stdout).toMatch(/^replication +up to 200 keys .* for 11\.\d+ s, then safe again$/m);
    expect(stdout).toContain(fix);
  });

  test('gets no note if the node keeps its disk', () => {
    const text = losing('', '').replace('wipe: true, ', '').replace('1/min', '5/s');
    const { keyValue, notes = [] } = run(text.replace('read: 100%', 'put: 100%')).measures;
    expect(keyValue!.replication!.keysMoved).toBeGreaterThan(0);
    expect(notes.join()).not.toContain('valueSize');
  });
});

describe('a failure with large values', () => {
  const CHECKS = 'acknowledgedWritesSurvive, linearizable, readsAreMonotone';
  const stale = file(
    'replication: { r: 1, w: 1 }',
    'valueSize: 3kB',
    `network: { loss: 30% }\nexpect: [${CHECKS}]`,
  )
    .replace('count: 20', 'count: 1')
    .replace('20/s', '100/s');

  test('is reported, logged and explained without their padding', async () => {
    a.here.write('s.yaml', stale);
    const report = await runCli(a.here, 'run', 's.yaml', '--out', '.', '--operations-csv', 'o.csv');
    const explanation = await runCli(a.here, 'explain', 's.yaml');
    expect(report.stdout).toContain('failed 3 of 3');
    const texts = [report.stdout, explanation.stdout, a.here.read('dbg.log'), a.here.read('o.csv')];
    for (const text of texts) {
      expect(text).toMatch(/v\d\.\d+x\(29\d\d\s+times\)/);
      expect(text).not.toContain('xxxxx');
    }
  });

  test('shrinks to small values, unless it needs the size', () => {
    const shrunk = (text: string) => toYaml(shrinkFailure(scenarioOf(text), '1').smallest);
    const check = 'expect: [availability: { atLeast: 90% }]';
    const full = file('replication: { maxMemory: 100kB }', 'valueSize: 50kB', check);
    expect(shrunk(stale)).not.toMatch(/valueSize|xxxxx/);
    expect(shrunk(full)).toContain('valueSize');
  });
});

test('a custom store gets the values, whatever their size', async () => {
  const withSize = (size: string) => {
    a.here.write('store.ts', QUORUM);
    a.here.write('s.yaml', file(PLAIN, `valueSize: ${size}`).replace(', preload: true', ''));
    const flags = ['--store', 'store.ts', '--no-logs', '--operations-csv', 'o.csv'];
    return runCli(a.here, 'run', 's.yaml', ...flags);
  };
  expect((await withSize('1kB')).stderr).toBe('');
  expect(a.here.read('o.csv')).toMatch(/,read,k\d+,v\d\.\d+x\(99\d times\),n\d,ok/);
  expect((await withSize('5kB')).code).toBe(0);
  expect(a.here.read('o.csv')).toMatch(/,read,k\d+,v\d\.\d+x\(499\d times\),n\d,ok/);
});
