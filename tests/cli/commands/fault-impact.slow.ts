/** The figures before, during and after faults, as `run`, `compare` and the library show them. */

import { readFileSync } from 'node:fs';
import { wrapLine } from '../../../src/analysis/wrap-line';
import { loadScenario, runScenario, simulation } from '../../../src/index';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { pinned } from '../../support/pinned-settings';

const a = tempDirectoryPerTest();

function write(faults: string, cluster = 'replication: {}', more = ''): void {
  const workload = 'workload: { clients: 3, ratePerClient: 10/s, from: 3s, keys: 5, retries: 0 }';
  const head = `duration: 16s\ncluster: { nodes: 4, ${cluster} }\n${workload}`;
  a.here.write('s.yaml', pinned(`${head}\nfaults: [${faults}]\n${more}`));
}

const impactOf = () =>
  runScenario(loadScenario(a.here.at('s.yaml'))).measures.keyValue!.faultImpact;
const spansOf = () => impactOf()?.spans.map(({ from, until }) => `${from}-${until}`);

test.each([
  ['{ at: 5s, crash: n2 }', ['5000-16000']],
  ['{ at: 5s, pause: { nodes: n2, for: 2s } }', ['5000-7000']],
  ['{ at: 5s, pause: { nodes: n2, for: 5ms } }', ['5000-6000']],
  ['{ at: 5s, clock: { nodes: n2, step: 1s } }', ['5000-6000']],
  [
    '{ at: 5s, disk: { nodes: n2, slow: 5ms } }, { at: 8s, disk: { nodes: n2, slow: 0s } }',
    ['5000-8000'],
  ],
  [
    '{ at: 5s, link: { loss: 5%, for: 2s } }, { at: 6s, pause: { nodes: n1, for: 2s } }, { at: 12s, leave: n3 }',
    ['5000-8000', '12000-16000'],
  ],
  ['{ at: 0s, link: { bandwidth: 1MB } }, { at: 5s, crash: n2 }', ['5000-16000']],
  ['{ at: 0s, link: { bandwidth: 1MB, for: 6s } }', ['0-6000']],
  ['{ at: 0s, link: { from: n1, cut: true } }', ['0-16000']],
  ['{ at: 5s, start: n1 }', undefined],
  ['', undefined],
])('the faults [%s] are active in %j', (faults, spans) => {
  write(faults, 'replication: {}, storage: { kind: log }');
  expect(spansOf()).toEqual(spans);
});

test.each([
  ['replication: {}', 'at: 4s', 1],
  ['preset: production', 'at: 4s', 1],
  ['replication: {}', 'every: 7s, from: 3s, to: 11s', 2],
])('a rolling restart with %s and %s is one span each time', (cluster, when, count) => {
  write(`{ ${when}, rollingRestart: { nodes: [n2, n3], downFor: 1s, gap: 2s } }`, cluster);
  const { measures, events } = runScenario(loadScenario(a.here.at('s.yaml')));
  const { spans, after } = measures.keyValue!.faultImpact!;
  expect(spans).toHaveLength(count);
  const lastStart = [...events.where({ kind: 'started' })].at(-1)!.time;
  expect(spans.at(-1)!.until).toBeGreaterThanOrEqual(lastStart);
  expect(after).toBeDefined();
});

test('so is a rolling restart that a test begins', () => {
  write('');
  const sim = simulation(loadScenario(a.here.at('s.yaml')));
  sim.runUntil(4000);
  sim.rollingRestart({ nodes: ['n2', 'n3'], downFor: '1s', gap: '2s' });
  expect(sim.finish().measures.keyValue!.faultImpact!.spans).toHaveLength(1);
});

test('a list of new owners is one span, until the last has joined', () => {
  const faults = '{ at: 0s, start: [n3, n4] }, { at: 5s, addOwner: [n3, n4] }';
  write(
    faults,
    'replication: { n: 2 }, ring: operator, later: [n3, n4]',
    'network: { latency: 300ms }',
  );
  const { measures, events } = runScenario(loadScenario(a.here.at('s.yaml')));
  const done = [...events.where({ kind: 'ringChanged' })].find(
    ({ added, moving }) => added.length === 2 && moving.length === 0,
  );
  expect(done!.time).toBeGreaterThan(7000);
  expect(measures.keyValue!.faultImpact!.spans.at(-1)).toEqual({ from: 5000, until: done!.time });
});

test('a window of loss is a fault, and constant loss is not', () => {
  write('', undefined, 'network: { loss: { probability: 5%, from: 4s, to: 7s } }');
  expect(spansOf()).toEqual(['4000-7001']);
  write('', undefined, 'network: { loss: 5% }');
  expect(spansOf()).toBeUndefined();
});

test('a stall at the end of the run shows before its requests time out', () => {
  write('{ at: 15.5s, pause: [n1, n2, n3, n4] }');
  const { during, worstSecond } = impactOf()!;
  expect(during).toMatchObject({ count: 0, p99: undefined });
  expect(during!.unfinished).toBeGreaterThan(5);
  expect(during!.max).toBeGreaterThan(400);
  expect(worstSecond).toMatchObject({ from: 15_000, max: during!.max });
});

test('every output has the figures that follow from the CSV of the operations', async () => {
  write(
    '{ at: 5s, pause: { nodes: [n2, n3], for: 2s } }, { at: 10s, link: { loss: 30%, for: 2s } }',
  );
  const { stdout } = await runCli(a.here, 'run', 's.yaml', '--operations-csv', 'o.csv');
  const rows = readFileSync(a.here.at('o.csv'), 'utf8').trim().split('\r\n').slice(1);
  const all = rows.map((row) => {
    const [outcome, reason, start, latency] = row.split(',').slice(-4);
    const [at, ms] = [start, latency].map((cell) => Math.round(1000 * Number(cell)));
    const isAnswered = outcome === 'ok' || reason === 'no such key' || reason === 'exists';
    return { at: at!, end: at! + ms!, isAnswered, hasEnded: latency !== '' };
  });
  const ended = all.filter(({ hasEnded }) => hasEnded);
  const periods = {
    before: ended.filter(({ end }) => end < 5000),
    during: ended.filter(({ at, end }) => (end >= 5000 && at < 7000) || (end >= 1e4 && at < 12e3)),
    between: ended.filter(({ at, end }) => at >= 7000 && end < 10_000),
    after: ended.filter(({ at }) => at >= 12_000),
  };
  const json = await runCli(a.here, 'run', 's.yaml', '--json');
  const impact = impactOf()!;
  expect(JSON.parse(json.stdout)).toHaveProperty('measures.keyValue.faultImpact', impact);
  const flags = '--vary duration=16s --seeds 1 --csv'.split(' ');
  const compared = (await runCli(a.here, 'compare', 's.yaml', ...flags)).stdout;
  const inCompare = (name: string) =>
    Number(new RegExp(`^${name},[^,]*,16s,1,([^,]*)`, 'm').exec(compared)![1]);
  const { from } = impact.worstSecond;
  const worst = ended.filter(({ at }) => at >= from && at < from + 1000);
  for (const [name, some] of Object.entries({ ...periods, 'worst second': worst })) {
    const times = some.map(({ at, end }) => end - at).sort((x, y) => x - y);
    const figures = [50, 99, 100].map((p) => times[Math.ceil((p * times.length) / 100) - 1]!);
    const share = (100 * some.filter(({ isAnswered }) => isAnswered).length) / some.length;
    const when = some === worst ? 'in worst second' : `${name} faults`;
    expect(['answered', 'p50', 'p99', 'max'].map((each) => inCompare(`${each} ${when}`))).toEqual([
      share,
      ...figures.map((ms) => ms / 1000),
    ]);
    const texts = figures.map((ms) => (ms < 1000 ? `${ms} ms` : `${ms / 1000} s`));
    expect(stdout.replace(/ +/g, ' ')).toContain(
      `${name} ${Math.floor(10 * share) / 10}% of ${some.length} ${texts.join(' ')}`,
    );
  }
  expect(impact.during!.answered).toBeLessThan(impact.during!.count);
  expect(inCompare('start of worst second')).toBe(from / 1000);
  expect(stdout).toMatch(/^ {2}during .* 4 s in 2 spans$/m);
  expect(stdout).toMatch(new RegExp(`^worst second .* at ${from / 1000} s$`, 'm'));
});

test('the summary of a crash in a production cluster fits on one screen', async () => {
  write('{ at: 5s, crash: { nodes: n2, restartAfter: 7s } }', 'preset: production');
  const { lines } = await runCli(a.here, 'run', 's.yaml');
  expect(lines.flatMap(wrapLine).length).toBeLessThanOrEqual(24);
});
