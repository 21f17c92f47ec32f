import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { runScenario, loadScenario } from '../../src/index';

const a = tempDirectoryPerTest();

/** Explains a scenario that has no checks, and returns the count of each cause. */
async function explain(fault: string, clients = '', cluster = 'nodes: 6, preset: production') {
  a.here.write(
    'x.yaml',
    `duration: 11s
realistic: false
cluster: { ${cluster} }
workload: { clients: 2, ${clients} ratePerClient: 8/s, keys: 40, mix: { read: 50%, put: 50% }, from: 3s, to: 6s }
faults: [{ at: 4s, ${fault} }]`,
  );
  const { stdout } = await runCli(a.here, 'explain', 'x.yaml', '--full');
  const counts = [...stdout.matchAll(/^ {2}([a-z ]+): (\d+), (?:from|at) /gm)];
  const causes = Object.fromEntries(counts.map(([, name, count]) => [name!, Number(count)]));
  return { stdout, causes };
}

const sum = (counts: readonly number[]) => counts.reduce((all, count) => all + count, 0);

test('separates keys without a quorum from clients that chose a dead node', async () => {
  const { stdout, causes } = await explain('crash: [n1, n2]');
  const { operations } = runScenario(loadScenario(a.here.at('x.yaml')), { seed: '1' });
  const lost = operations.filter(({ outcome }) => outcome === 'unknown');
  const keys = lost.map(({ key }) => key);
  const located = await runCli(a.here, 'locate', '--scenario', 'x.yaml', ...keys, '--json');
  const withoutQuorum = (JSON.parse(located.stdout) as { replicas: string[] }[]).filter(
    ({ replicas }) => replicas.includes('n1') && replicas.includes('n2'),
  ).length;
  expect(causes['no quorum']).toBe(withoutQuorum);
  expect(causes['dead node']).toBeGreaterThan(0);
  expect(sum(Object.values(causes))).toBe(lost.length);

  const rows = [...stdout.matchAll(/^ +([\d.]+) m?s((?: +\d+)+)$/gm)].map(([, from, cells]) => ({
    from: Number(from),
    counts: cells!.trim().split(/ +/).map(Number),
  }));
  const answered = operations.length - lost.length;
  expect(sum(rows.map(({ counts }) => counts[0]!))).toBe(answered);
  const failures = (some: typeof rows) => sum(some.flatMap(({ counts }) => counts.slice(1)));
  expect([failures(rows.filter(({ from }) => from < 3)), failures(rows)]).toEqual([0, lost.length]);

  const summary = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
  const percent = Math.floor((1000 * answered) / operations.length) / 10;
  expect(summary.stdout).toContain(
    `ops answered  ${percent}% (${answered} of ${operations.length})`,
  );
});

test.each([
  ['no quorum', 'crash: [n1, n2]', 'libraryClients: 2,'],
  ['no quorum', 'pause: [n1, n2]', 'libraryClients: 2,'],
  ['dead node', 'crash: n1', ''],
  ['partition', 'partition: { groups: [[n1, n2], [n3, n4, n5, n6]] }', ''],
  ['loss', 'link: { loss: 60% }', ''],
  ['latency', 'link: { latency: 3s }', ''],
])('finds only "%s" after %s', async (cause, fault, clients) => {
  expect(Object.keys((await explain(fault, clients)).causes)).toEqual([cause]);
});

test('a replica that cannot finish its rebuild does not count toward a quorum', async () => {
  const fault = 'crash: n3 }, { at: 4s, crash: { nodes: n2, wipe: true, restartAfter: 10ms }';
  const { causes } = await explain(fault, 'libraryClients: 2,', 'nodes: 3, preset: production');
  expect(Object.keys(causes)).toEqual(['no quorum']);
});

test('uses the replicas that a coordinator chose if the ring follows its view', async () => {
  const { causes } = await explain(
    'crash: [n4, n5]',
    '',
    'nodes: 5, membership: swim, start: converged, replication: { r: 3, w: 3 }',
  );
  expect(causes['no quorum']).toBeGreaterThan(0);
});

describe.each(['retries: 9', 'libraryClients: 2'])(
  'a run that ends while clients with %s wait',
  (clients) => {
    const file = (faults: string) => `duration: 8s
realistic: false
cluster: { nodes: 3, preset: production }
workload: { clients: 2, ${clients}, ratePerClient: 5/s, keys: 400, from: 4s }
network: { latency: 30ms }
faults: [${faults}]`;
    const limit = '\nexpect: [{ availability: { atLeast: 100% } }]';

    test('counts the operations that have outlasted their timeout', async () => {
      a.here.write('x.yaml', file('{ at: 5s, crash: [n2, n3] }'));
      const { operations } = runScenario(loadScenario(a.here.at('x.yaml')), { seed: '1' });
      const answered = operations.filter(({ outcome }) => outcome !== 'unknown').length;
      const late = operations.filter(
        ({ outcome, invokedAt }) => outcome === 'unknown' && invokedAt < 7000,
      ).length;
      expect(late).toBeGreaterThan(0);
      expect((await runCli(a.here, 'explain', 'x.yaml')).stdout).toContain(
        `${late} operations were not answered`,
      );

      a.here.write('x.yaml', file('{ at: 5s, crash: [n2, n3] }') + limit);
      const { code, stdout } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
      expect(stdout).toContain(`% (${answered} of ${answered + late})`);
      expect(code).toBe(1);
    });

    test('leaves out the operations that have just begun', async () => {
      a.here.write('x.yaml', file('') + limit);
      const { code, stdout } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
      expect(stdout).toMatch(/ unfinished\nops answered {2}100%/);
      expect(code).toBe(0);
    });
  },
);

test.each([
  ['no such key', 'operator', 'partition: { groups: [[n1, n2], [n3]], for: 2s }'],
  ['small ring', 'auto', 'crash: n3'],
])('a write that is refused with "%s" has not timed out', async (cause, ring, fault) => {
  a.here.write(
    'x.yaml',
    `duration: 41s
realistic: false
cluster: { nodes: 3, ring: ${ring}, replication: { n: 3, w: 3 } }
workload:
  operations:
    - { at: 7s, quorum: 2, operation: put, key: k, value: a, coordinator: n1 }
    - { at: 40s, operation: update, key: k, value: b, coordinator: n1 }
faults: [{ at: 6s, ${fault} }]`,
  );
  expect((await runCli(a.here, 'explain', 'x.yaml')).stdout).toContain(`  ${cause}: 1, at 40 s`);
});
