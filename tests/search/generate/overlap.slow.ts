import { createApplication } from '../../../src/application/create-application';
import type { EventView } from '../../../src/host/base/events';
import { drive } from '../../../src/run/drive';
import { runToEnd } from '../../../src/run/run-to-end';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { generate } from '../../../src/search/generate/generate-scenario';
import { GeneratedRun } from '../../../src/search/runs/generated-run';
import { scenarioOf } from '../../support/yaml-files';
import { pinnedScenarioOf } from '../../support/pinned-settings';

/** Draws an overlap run with crashes. */
const SEED = '14';
const WRITTEN = pinnedScenarioOf(`duration: 8s
cluster: { nodes: 4, preset: production }
network: { latency: 10ms }`);

test('faults come only from what the run has had, and from the named kinds', () => {
  const observed = { messages: ['newMessage'], events: ['newEvent'] };
  const stepsOf = (options = {}) =>
    generate(WRITTEN, SEED, options).deferred.flatMap(({ steps }) => steps(observed));
  const names = stepsOf({ kinds: ['loss', 'restart', 'power-failure'] }).flatMap((step) =>
    'when' in step ? (step.when.messages ?? step.when.kind) : 'link' in step && step.messages,
  );
  expect(new Set(names)).toEqual(new Set(['newMessage', 'newEvent']));
  const links = stepsOf({ kinds: ['delay'] }).map((step) => 'link' in step && step.link.hold);
  expect(new Set(links)).toEqual(new Set([true]));
});

test('purges and compactions overlap ring changes, and the resulting scenario repeats the run', () => {
  const run = new GeneratedRun(WRITTEN, SEED);
  const kinds = ['ringChanged', 'purged', 'snapshotBegun'] as const;
  const duringChange = new Set<string>();
  let isMoving = false;
  const on = ({ data }: EventView<(typeof kinds)[number]>) => {
    if (data.kind === 'ringChanged') isMoving = data.moving.length > 0;
    if (isMoving) duringChange.add(data.kind);
  };
  const application = createApplication(run.scenario, SEED, [...run.sinks, { kinds, on }]);
  const evaluation = drive(run.direct(application));
  expect(evaluation.unmet).toEqual([]);
  expect(duringChange).toEqual(new Set(kinds));
  const { plan, fingerprint } = application.run();
  expect(plan.faults.filter(({ id }) => id.includes('observed messages'))).not.toEqual([]);
  expect(plan.faults.filter(({ id }) => id.includes('observed step'))).not.toEqual([]);
  expect(runToEnd(scenarioOf(toYaml(run.scenario)), SEED).fingerprint).toBe(fingerprint);
});

test('a run replays exactly if a deferred fault starts in the tick at which another fault ends', () => {
  const seed = '3';
  const written = pinnedScenarioOf(`duration: 4s
cluster: { nodes: 4, preset: production }
network: { latency: 2ms }`);
  const run = new GeneratedRun(written, seed);
  const application = createApplication(run.scenario, seed, run.sinks);
  drive(run.direct(application));
  const { plan, fingerprint } = application.run();
  const ends = plan.faults.filter(({ id }) => /(heal|restart)$/.test(id)).map(({ at }) => at);
  const deferred = plan.faults.filter((step) => 'link' in step && step.id.includes('observed'));
  expect(deferred.filter(({ at }) => ends.includes(at))).not.toEqual([]);
  expect(runToEnd(run.scenario, seed).fingerprint).toBe(fingerprint);
});
