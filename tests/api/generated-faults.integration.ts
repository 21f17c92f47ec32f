/** Every single run with generated faults says what was changed and injected. */

import '../../src/jest';
import { searchScenario } from '../../src/api/search/search-scenario';
import { loadScenario, runScenario } from '../../src/index';
import { messageOf } from '../jest/support/observations';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const load = () => loadScenario(a.here.at('s.yaml'));
const generate = () => runScenario(load(), { faults: true });

beforeEach(() => {
  a.here.write(
    's.yaml',
    `duration: 12s
cluster: { nodes: 3, replication: {} }
workload: { clients: 1, ratePerClient: 2/s, keys: 5 }
faults: [{ at: 1s, pause: { nodes: n1, for: 1ms } }]`,
  );
});

test('a run lists the changed settings, and counts the added steps by kind', () => {
  const { generated, scenario } = generate();
  const text = generated.join(' ').replace(/ +/g, ' ');
  expect(text).toMatch(/^The fault generator changed .*duration 12s → \d/);
  expect(text).toContain(`checks 0 → ${scenario.expect.length}.`);
  // The step that ends a fault does not count.
  const added = scenario.faults.filter(({ id }) => /^generated.*(?<! ends?)$/.test(id));
  const [, kinds] = text.split(` added ${added.length} steps: `);
  const counts = [...kinds!.matchAll(/(\d+) (\w+)/g)];
  expect(counts.reduce((sum, [, count]) => sum + Number(count), 0)).toBe(added.length);
  for (const [, count, kind = ''] of counts)
    expect(added.filter((step) => kind in step)).toHaveLength(Number(count));
  expect(runScenario(load()).generated).toEqual([]);
});

test('a failed matcher repeats those lines, in place of the steps without effect', () => {
  const run = generate();
  const message = messageOf(() => {
    expect(run).not.toMeetExpectations();
  });
  expect(message).toContain(run.generated.join('\n'));
  expect(message).not.toContain('had no effect');
});

test('so does a search that does not shrink its failure', () => {
  expect(() => {
    searchScenario(load(), { seeds: 1, faults: true, shrink: false }, () => false);
  }).toThrow(/The fault generator added \d+ step/);
});

test.each(['run', 'explain --full'])('%s prints them to stderr', async (command) => {
  const { stderr } = await runCli(a.here, ...command.split(' '), 's.yaml', '--faults');
  expect(stderr).toContain(generate().generated.join('\n'));
});
