import { join } from 'node:path';
import { loadScenario } from '../../../src';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { type FaultStep, targetsOf } from '../../../src/scenario/model/fault-plan';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { clientAddress } from '../../../src/host/base/address';
import { generate, type GenerateOptions } from '../../../src/search/generate/generate-scenario';
import { ROOT } from '../../support/cli-program';

const SEEDS = Array.from({ length: 60 }, (_, i) => String(i + 1));
/** A program that restarts after 1 s, and an audit at 15 s. */
const AUDITED = loadScenario(join(ROOT, 'examples/apps/rate-limit/bug.yaml'));

const runsOf = (scenario: Scenario, options?: GenerateOptions) =>
  SEEDS.map((seed) => generate(scenario, seed, options).scenario);
const stepsOf = (scenario: Scenario, options?: GenerateOptions) =>
  runsOf(scenario, options).flatMap(({ faults }) => faults);
const aimedOf = (steps: readonly FaultStep[]) => steps.filter((step) => 'interrupt' in step);

test('every fault is aimed at calls, before they are sent and before their replies', () => {
  const aims = aimedOf(stepsOf(AUDITED)).map(({ interrupt, before }) => `${interrupt} ${before}`);
  expect(new Set(aims).size).toBe(8);
  for (const run of [...runsOf(AUDITED), ...runsOf(AUDITED, { beyond: true })])
    validateScenario(run);
});

test('a run changes nothing but the faults', () => {
  for (const run of runsOf(AUDITED)) expect({ ...run, faults: [] }).toEqual(AUDITED);
});

test('faults leave the audit alone, and end in time for it', () => {
  const steps = stepsOf(AUDITED);
  expect(aimedOf(steps).length).toBeLessThan(steps.length);
  for (const step of steps) {
    const start = 'at' in step ? step.at : step.last!;
    const length = 'for' in step ? step.for : 'restartAfter' in step ? step.restartAfter : 0;
    if ('interrupt' in step) {
      expect(step.apps).toEqual([clientAddress(1)]);
      const down = step.interrupt === 'crash' ? 1000 : 0;
      expect(start + step.withinTicks! + length + down).toBeLessThanOrEqual(11_750);
    } else {
      expect(start + length).toBeLessThanOrEqual(5000);
      expect(JSON.stringify(targetsOf(step))).not.toContain(String(clientAddress(2)));
    }
  }
});

test("nodes lose no data and keep correct clocks, except beyond the cluster's tolerance", () => {
  const isUnfair = (step: FaultStep) => 'clock' in step || 'wipe' in step;
  expect(stepsOf(AUDITED).filter(isUnfair)).toEqual([]);
  expect(stepsOf(AUDITED, { beyond: true }).some(isUnfair)).toBe(true);
});

test('named kinds select the faults of apps, and only a supervised program restarts', () => {
  const faultsOf = (kinds: GenerateOptions['kinds']) => [
    ...new Set(aimedOf(stepsOf(AUDITED, { kinds })).map(({ interrupt }) => interrupt)),
  ];
  expect(faultsOf(['reset'])).toEqual(['reset']);
  expect(faultsOf(['restart', 'loss'])).toEqual(['crash']);
  expect(faultsOf(['crash'])).toEqual([]);
  expect(runsOf(AUDITED, { kinds: ['reset'] }).every(({ faults }) => faults.length > 0)).toBe(true);
});

test('a program that must finish from the start leaves no time for faults', () => {
  const apps = [{ ...AUDITED.apps![0]!, at: 0, mustFinish: true }];
  expect(stepsOf({ ...AUDITED, apps })).toEqual([]);
});
