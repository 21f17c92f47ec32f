import { NodeConditions } from '../../../src/analysis/state/node-conditions';
import { Readiness } from '../../../src/analysis/state/readiness';
import type { EventView } from '../../../src/host/base/events';
import { runWith } from '../../support/random-plans';
import { scenarioOf } from '../../support/yaml-files';

const scenario = scenarioOf(`duration: 7s
cluster: { nodes: 3, preset: production }
faults:
  - { at: 2s, crash: { nodes: n2, restartAfter: 10ms } }
  - { at: 3s, clock: { nodes: n2, step: 1h } }`);

/** Runs the scenario, and returns when n2 was ready again, and how late it reported its clock. */
function restartWith(firstCheckTicks: number) {
  const conditions = new NodeConditions(scenario.cluster);
  const readiness = new Readiness(conditions, () => [1, 2, 3], firstCheckTicks);
  const times = new Map<string, number>();
  const on = (event: EventView) => {
    conditions.on(event);
    readiness.on(event);
    if (event.node === 2) times.set(event.kind, event.time);
  };
  runWith(scenario, '1', [{ kinds: [...conditions.kinds, ...readiness.kinds], on }]);
  const reportTicks = times.get('clockSkewed')! - times.get('recovered')!;
  return { readyAt: readiness.readyAt(2, 2_005), reportTicks };
}

test('a wrong clock cancels the readiness of a restarted node only within the time of a first check', () => {
  const { reportTicks } = restartWith(0);
  expect(restartWith(reportTicks).readyAt).toBe(Infinity);
  expect(restartWith(reportTicks - 1).readyAt).toBeLessThan(3_000);
});
