import { describeFault } from '../../../src/explain/format/describe-fault';
import { faultTimeline } from '../../../src/analysis/state/fault-timeline';
import { runWith } from '../../support/random-plans';
import { scenarioOf } from '../../support/yaml-files';

function periodsOf(faults: string) {
  const scenario = scenarioOf(
    `duration: 5s\ncluster: { nodes: 3, replication: {}, storage: { kind: log } }\nfaults: [${faults}]`,
  );
  return faultTimeline(runWith(scenario, '1', []).plan.faults).map(({ step, endedBy }) => [
    describeFault(step, 1000),
    endedBy?.at,
  ]);
}

test('each setting of each disk ends on its own', () => {
  expect(
    periodsOf(`{ at: 1s, disk: { nodes: [n1, n2, n3], full: true, slow: 5ms } },
    { at: 2s, disk: { nodes: [n1, n3], full: false } }`),
  ).toEqual([
    ['disk on n1, n2 and n3 has 5 ms of extra latency', undefined],
    ['disk on n1 and n3 is full', 2000],
    ['disk on n2 is full', undefined],
  ]);
});

test("a clock's drift ends, but its offset remains", () => {
  expect(
    periodsOf(`{ at: 1s, clock: { nodes: n1, drift: 10000ppm, step: 1s } },
    { at: 2s, clock: { nodes: n1, drift: 0ppm } }`),
  ).toEqual([
    ['clock on n1 runs 1% fast', 2000],
    ['clock on n1 was set 1 s ahead', undefined],
  ]);
});
