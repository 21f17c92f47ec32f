import { loadScenario } from 'ringsim';
import store from '../../../examples/raft-store';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { generate } from '../../../src/search/generate/generate-scenario';
import { STORE_EVENT_KINDS } from '../../../src/search/generate/cluster/store-event-kinds';

test("faults aimed at a store's events are generated, are valid, and end in time", () => {
  const raft = loadScenario('examples/raft.yaml', { store });
  const reached = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const { scenario, kinds } = generate(raft, `${seed}`);
    validateScenario(scenario);
    for (const name of Object.keys(STORE_EVENT_KINDS)) {
      const step = scenario.faults.find(({ id }) => id === kinds.get(name)?.[0]);
      if (step === undefined || !('when' in step)) continue;
      reached.add(name);
      const ticks = 'restartAfter' in step ? step.restartAfter : 'for' in step ? step.for : NaN;
      expect(step.last! + step.after + ticks).toBeLessThanOrEqual(0.75 * raft.durationTicks);
    }
  }
  expect([...reached].sort()).toEqual(Object.keys(STORE_EVENT_KINDS).sort());
});
