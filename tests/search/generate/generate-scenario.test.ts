import { runScenario } from '../../../src/experiment/application';
import { RunEvaluator } from '../../../src/experiment/run-evaluator';
import { failureSignature } from '../../../src/search/failure-signature';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { tries } from '../../support/trials';
import { scenarioOf, SHIPPED_YAML } from '../../support/yaml-files';

const SEEDS = Array.from({ length: 40 }, (_, i) => String(i + 1));

/** Safe settings, and little time. */
const SAFE = cluster({
  name: 'safe',
  nodes: 5,
  durationTicks: 800,
  tickMicros: 1000,
  store: {
    replicas: 3,
    readQuorum: 2,
    writeQuorum: 2,
    quorum: 'strict',
    clock: 'hybrid',
    readRepair: 'blocking',
    antiEntropy: { kind: 'merkle', everyTicks: 30 },
    operationTimeoutTicks: 30,
    offerRetryTicks: 10,
  },
  storage: { kind: 'log', fsync: 'always' },
  ring: {
    policy: 'operator',
    hash: 'murmur3',
    tokens: 16,
    pending: 'slot',
    streamFrom: 'replaced',
    epochCheck: 'on',
  },
  network: { delay: { distribution: 'uniform', minTicks: 1, maxTicks: 3 } },
  workload: {
    announcements: [],
    operations: [],
    clients: {
      count: 3,
      loop: 'open',
      intervalTicks: 6,
      timeoutTicks: 50,
      retries: 3,
      keys: { count: 6, distribution: 'uniform' },
      mix: { read: 0.5, update: 0.2, put: 0.2, delete: 0.1 },
      backoffTicks: 5,
      firstTick: 60,
      lastTick: 799,
      stamp: 'client',
    },
  },
});

test('with drawn faults a scenario is one as any other', () => {
  for (const [i, [, text]] of SHIPPED_YAML.entries()) {
    const seed = String(i);
    const whole = generateScenario(scenarioOf(text, seed), seed, { beyond: i % 2 === 0 });
    // Long runs have thousands of steps, whose text takes seconds to read.
    const drawn = { ...whole, faults: whole.faults.slice(0, 200) };
    expect(scenarioOf(toYaml(drawn), seed)).toEqual(drawn);
  }
});

test('written to a file and read again it is the same run', () => {
  for (const seed of SEEDS.slice(0, tries(24))) {
    const drawn = generateScenario(SAFE, seed, { beyond: true });
    const again = scenarioOf(toYaml(drawn));
    expect(runScenario(again, seed).fingerprint).toBe(runScenario(drawn, seed).fingerprint);
  }
});

test('a longer run has the same faults, and more before the power fails everywhere', () => {
  const longer = { ...SAFE, durationTicks: 3 * SAFE.durationTicks };
  for (const seed of SEEDS.slice(0, 20)) {
    const some = generateScenario(SAFE, seed).faults.filter(({ id }) => id !== 'drawn blackout');
    const more = new Map(generateScenario(longer, seed).faults.map((step) => [step.id, step]));
    expect(some.map(({ id }) => more.get(id))).toEqual(some);
  }
});

test('nothing acknowledged is lost to faults that the settings promise to survive', () => {
  const kinds = new Set<string>();
  for (const seed of SEEDS.slice(0, tries(80))) {
    const drawn = generateScenario(SAFE, seed);
    for (const { id } of drawn.faults) kinds.add(id.replace(/ \d+.*/, ''));
    expect([seed, failureIn(drawn, seed)]).toEqual([seed, undefined]);
  }
  expect(kinds.size).toBeGreaterThan(10);
});

test('no more nodes lose their disks than leave one of those that acknowledged a write', () => {
  const lost = SEEDS.map((seed) => losersOf(generateScenario(SAFE, seed).faults).size);
  expect(Math.max(...lost)).toBe(1);
  const beyond = SEEDS.map(
    (seed) => losersOf(generateScenario(SAFE, seed, { beyond: true }).faults).size,
  );
  expect(Math.max(...beyond)).toBeGreaterThan(1);
});

test('in runs that are about disks most kinds of their faults meet', () => {
  const kindsWith = (seed: string) => {
    const kinds = generateScenario(SAFE, seed).faults.map(({ id }) => id.replace(/ \d+.*/, ''));
    return new Set(kinds.filter((kind) => /(full|slow) disk/.test(kind))).size;
  };
  // Four of the five meet in 16 % of the runs, and would in 5 % if each run had a third of all kinds.
  const seeds = Array.from({ length: 400 }, (_, i) => String(i));
  expect(seeds.filter((seed) => kindsWith(seed) >= 4).length).toBeGreaterThan(40);
});

function failureIn(scenario: Scenario, seed: string) {
  const judge = new RunEvaluator(scenario);
  return failureSignature(judge.finish(runScenario(scenario, seed, judge.sinks)));
}

function losersOf(faults: readonly FaultStep[]): Set<number> {
  const targets = faults.flatMap((step) => {
    if ('crash' in step && step.wipe === true) return [step.crash];
    return 'disk' in step && step.rot !== undefined ? [step.disk] : [];
  });
  return new Set(targets.flatMap((target) => ('nodes' in target ? target.nodes : [])));
}
