/** Checks, matchers, the summary, `compare` and `explain` agree about a node that was ahead of a crash. */

import '../../../src/jest';
import { cluster, runScenario } from '../../../src/index';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

/** The nodes in `apart` have removed n4 when it crashes. */
function scenarioOf(apart: string[], duration = '60s') {
  const groups = [apart, ['n1', 'n2', 'n3', 'n4'].filter((node) => !apart.includes(node))];
  const faults = [
    { at: '10s', partition: { groups, for: '20s' } },
    { at: '25s', crash: 'n4' },
  ];
  const whole = { duration, faults };
  const members = { nodes: 4, membership: 'swim' };
  return {
    run: () => runScenario(cluster({ ...whole, ...members } as never)),
    cli: async (expect: object[], command: string, ...flags: string[]) => {
      a.here.write('x.yaml', JSON.stringify({ ...whole, cluster: members, expect }));
      return (await runCli(a.here, command, 'x.yaml', ...flags)).stdout.replace(/\s+/g, ' ');
    },
  };
}

const COMPARE = ['--vary', 'name=x', '--seeds', '1', '--measures', 'all removed', '--csv'];

test('the times are those of the nodes that still had the victim in view', async () => {
  const { run: start, cli } = scenarioOf(['n1']);
  const run = start();
  const removals = run.events.where({ kind: 'removed', member: 'n4' });
  const [early, first, all] = removals.map(({ time }) => time - 25_000) as [number, number, number];
  expect([removals.length, early < 0, first > 0]).toEqual([3, true, true]);
  expect(run.measures.failures[0]!.removed).toEqual({ by: 3, missing: 0, first, all });
  expect(run).detectionTime({ first, all });
  expect(run).not.detectionTime({ first: first - 1 });
  expect(run).toHaveRemoved('n4', { within: all });
  expect(run).toHaveRemoved('n4', { by: 'n1', within: 0 });
  expect(run).not.toHaveRemoved('n4', { within: first - 1 });
  expect(await cli([], 'run')).toContain(`declared dead after ${first / 1000} s`);
  expect(await cli([], 'compare', ...COMPARE)).toContain(`all removed,s,x,1,${all / 1000},`);
});

test('explain names a node that still has the victim in view', async () => {
  const text = await scenarioOf(['n1'], '27s').cli([{ detectionTime: { all: '1s' } }], 'explain');
  expect(text).toMatch(/n4 was still in n[23]'s view/);
});

test('the times are 0 if every node had removed the victim', async () => {
  const { run: start, cli } = scenarioOf(['n1', 'n2', 'n3']);
  const run = start();
  expect(run).detectionTime({ all: 1 });
  expect(run).disseminationTime({ atMost: 1 });
  expect(run).toHaveRemoved('n4', { within: 0 });
  expect(await cli([], 'run')).toContain('already declared dead at the crash');
  expect(await cli([], 'compare', ...COMPARE)).toContain('all removed,s,x,1,0,');
});
