import { join } from 'node:path';
import { loadScenario } from '../../src';
import { ROOT } from '../support/cli-program';
import { runGenerated } from './run-generated';

test.each([
  ['rate-limit', '1', 'the counter expires'],
  ['unlock', '8', 'only its owner releases a lock'],
  ['fencing', '50', 'the balance never falls'],
  ['resend', '7', 'no order is counted twice'],
  ['session', '7', 'the cart keeps every item'],
])('%s: the faults of seed %s expose the bug, and the fix survives them', (name, seed, rule) => {
  const problemsOf = (file: string) => {
    const { unmet } = runGenerated(loadScenario(join(ROOT, 'examples/apps', name, file)), seed);
    return unmet.map(({ reason }) => reason);
  };
  expect(problemsOf('bug.yaml')).toEqual([expect.stringContaining(`violated always(${rule})`)]);
  expect(problemsOf('fix.yaml')).toEqual([]);
});
