import { searchScenario } from '../../../src/index';
import { clusterInTicks } from '../../support/cluster-in-ticks';

test("the stack of a failed assertion has none of the search's frames", () => {
  const assertion = () => {
    throw new Error('wrong');
  };
  let stack = '';
  try {
    searchScenario(
      clusterInTicks({ nodes: 1, durationTicks: 10 }),
      { seeds: 1, faults: false, shrink: false },
      assertion,
    );
  } catch (error) {
    stack = (error as Error).stack!;
  }
  expect(stack).toMatch(/at assertion .*failure-stack\.test\.ts/);
  expect(stack).not.toMatch(/\bsrc[/\\]|evalmachine|\.next \(/);
});
