/** Compares each `to…` matcher with its definition, with and without `.not`. */

import { type Run, runScenario } from '../../../src/index';
import type { Document } from '../../support/random-scenarios';
import { Choices } from '../choices';
import { scriptedScenario } from '../clients/sources';
import { findBoundary, requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import type { Log } from '../definition';
import { logOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { failureOf } from './call-matcher';
import { type Fields, MATCHER_DEFINITIONS, type MatcherDefinition } from './definitions';

type Name = keyof typeof MATCHER_DEFINITIONS;

const seen = new Set<string>();

class Comparison {
  readonly disagreements: string[] = [];
  readonly log: Log;
  readonly run: Run;

  constructor(file: Document, seed: string) {
    // Random steps may have no effect. The check `coverage` judges that, and has its own tests.
    this.log = logOf({ ...file, skipChecks: ['coverage'] }, seed);
    this.run = runScenario(this.log.scenario, { seed });
  }

  /** @param written the same arguments in another form, for the matcher */
  compare(name: Name, args: readonly unknown[], written = args): void {
    for (const isNot of [false, true]) {
      const answer = this.answer(name, isNot, args);
      if (!isNot) seen.add(`${name}: ${answer}`);
      // These two then consult a longer replay, which the log does not cover.
      if (isNot && answer === 'unknown' && ['toHaveJoined', 'toHaveRemoved'].includes(name))
        continue;
      const passes = failureOf(this.run, isNot, name, written) === undefined;
      if (passes === (answer === (isNot ? 'fail' : 'pass'))) continue;
      this.disagreements.push(
        `${isNot ? 'not.' : ''}${name} ${JSON.stringify(args)}: ${answer} by definition`,
      );
    }
  }

  /** Compares a matcher without an option, and on both sides of the option's measured value. */
  compareThreshold(
    name: Name,
    subject: unknown,
    others: object,
    option: 'within' | 'copies',
  ): void {
    const argsAt = (value: number) => [subject, { ...others, [option]: value }];
    const answerAt = (value: number) => this.answer(name, false, argsAt(value));
    const range = option === 'within' ? ([0, this.log.end] as const) : ([1, 6] as const);
    const boundary = findBoundary(range, (value) => answerAt(value) !== 'fail');
    if (boundary[0] !== undefined && answerAt(boundary[0]) === 'pass')
      seen.add(`${name}.${option}: exact`);
    this.compare(name, [subject, others]);
    for (const value of boundary.length > 0 ? boundary : [range[0]])
      this.compare(name, argsAt(value));
  }

  private answer(name: Name, isNot: boolean, args: readonly unknown[]) {
    const definitions: Record<Name, MatcherDefinition> = MATCHER_DEFINITIONS;
    return definitions[name](this.log, isNot, ...(args as never[]));
  }
}

function compareMembership(comparison: Comparison, random: Choices): void {
  const nodes = Array.from(
    { length: comparison.log.scenario.cluster.nodes },
    (_, i) => `n${i + 1}`,
  );
  for (const node of nodes) {
    const peer = () => random.pick(nodes.filter((other) => other !== node));
    const observers = random.maybe(70, { by: random.pick(['all', 'any', [peer(), peer()]]) });
    comparison.compareThreshold('toHaveJoined', node, observers, 'within');
    comparison.compareThreshold('toHaveRemoved', node, observers, 'within');
  }
  comparison.compareThreshold('toHaveJoined', undefined, {}, 'within');
  comparison.compare('toHaveFalseRemovals', []);
}

function compareStore(comparison: Comparison, random: Choices): void {
  const { operations } = comparison.run;
  for (const key of ['k1', 'scripted']) {
    comparison.compareThreshold('toReplicate', key, random.maybe(30, { copies: 2 }), 'within');
    comparison.compareThreshold('toReplicate', key, {}, 'copies');
  }
  for (const { id } of operations.filter(({ client }) => client === undefined || random.chance(10)))
    comparison.compare('toHaveOutcome', [id, random.pick(['ok', 'fail', 'unknown'])]);
}

function compareEvents(comparison: Comparison, random: Choices): void {
  const { events, scenario } = comparison.run;
  const patterns = Array.from({ length: random.between(1, 3) }, () => {
    const { kind, node, time } = random.pick(events);
    return { kind, ...(node !== undefined && { node }), time };
  });
  const written = patterns.map((pattern): Fields => {
    const time = `${pattern.time * scenario.tickMicros!}us`;
    const fields = { ...pattern, time: random.pick([time, { from: time, to: time }]) };
    return random.chance(50) ? fields : (expect.objectContaining(fields) as Fields);
  });
  comparison.compare('toHaveEventsInOrder', [patterns], [written]);
}

/** Nodes fail and return again and again, both before and after their peers have noticed. */
function churn(random: Choices): Document {
  const membership = random.pick(['heartbeat', 'swim', 'lifeguard', 'phi']);
  const faults = Array.from({ length: random.between(2, 6) }, () => {
    const nodes = random.pick(['n1', 'n2', 'n3', 'n3']);
    const length = `${random.between(1, 30)}s`;
    const crash = { crash: { nodes, ...random.maybe(80, { restartAfter: length }) } };
    const action = random.pick([crash, crash, crash, { pause: { nodes, for: length } }]);
    return { at: `${random.between(1, 700)}00ms`, ...action };
  });
  const start = random.maybe(membership === 'swim' ? 50 : 0, { start: 'converged' });
  return { tick: '10ms', duration: '90s', cluster: { nodes: 4, membership, ...start }, faults };
}

/** A value is acknowledged after a concurrent delete that has kept it as a sibling. */
const LATE_SIBLING_SEED = 77;
/** A node fails again shortly before the run ends, and before its peers have seen it start. */
const SHORT_BOOT_SEED = 30138;
/** No node ever learns of another. */
const STRANGERS_SEED = 30148;

test.each(seedsUpTo(20, [LATE_SIBLING_SEED, SHORT_BOOT_SEED, STRANGERS_SEED]))(
  'wild scenario, seed %s',
  (seed) => {
    const random = new Choices(seed, 'matchers');
    const checks = {
      expect: ['viewsAgree'],
      ...random.maybe(40, { expectFailure: ['noFalseRemovals'] }),
    };
    const comparison = new Comparison({ ...wildScenario(seed), ...checks }, seed);
    comparison.compare('toMeetExpectations', []);
    compareMembership(comparison, random);
    compareEvents(comparison, random);
    if (comparison.log.scenario.cluster.store !== undefined) compareStore(comparison, random);
    requireNoDisagreement(comparison.disagreements, seed, comparison.log.text);
  },
);

test.each(seedsUpTo(20))('churn, seed %s', (seed) => {
  const random = new Choices(seed, 'churn');
  const comparison = new Comparison(churn(random), seed);
  compareMembership(comparison, random);
  requireNoDisagreement(comparison.disagreements, seed, comparison.log.text);
});

// These histories are short enough to try every order.
test.each(seedsUpTo(30))('scripted operations, seed %s', (seed) => {
  const random = new Choices(seed, 'scripted');
  const checks = {
    expect: ['readsWereWritten'],
    [random.pick(['expect', 'expectFailure'])]: ['acknowledgedWritesSurvive'],
  };
  const comparison = new Comparison({ ...scriptedScenario(random), ...checks }, seed);
  comparison.compare('toMeetExpectations', []);
  comparison.compareThreshold('toReplicate', 'k', {}, 'within');
  if (comparison.log.scenario.cluster.store!.clock !== 'vector')
    for (const conditions of [false, true])
      comparison.compare('toBeLinearizable', [{ conditions }]);
  requireNoDisagreement(comparison.disagreements, seed, comparison.log.text);
});

const THRESHOLDS = [
  'toHaveJoined.within',
  'toHaveRemoved.within',
  'toReplicate.within',
  'toReplicate.copies',
];

requireSeen(seen, [
  ...Object.keys(MATCHER_DEFINITIONS).flatMap((name) => [`${name}: pass`, `${name}: fail`]),
  ...THRESHOLDS.map((name) => `${name}: exact`),
]);
