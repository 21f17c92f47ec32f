import type { Choices } from '../choices';
import { compareWithDefinitions } from '../compare';
import { eventsOf, type Log } from '../definition';
import { edited, logOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { MEMBERSHIP_DEFINITIONS } from './membership';
import { RING_DEFINITIONS } from './ring';
import { churn, lastingFaults, ringChanges } from './scenarios';

/** Changes fields of one random event of a kind, if there is any. */
function withEdit(
  log: Log,
  random: Choices,
  kind: 'returned' | 'ringChanged',
  fields: object,
): Log {
  const candidates = eventsOf(log, kind);
  if (candidates.length === 0) return log;
  const event = random.pick(candidates);
  const replacement = edited(event, { data: { ...event.data, ...fields } });
  return { ...log, events: log.events.with(log.events.indexOf(event), replacement) };
}

const RULES = [
  'selfJoined',
  'presentLives',
  'staysRemoved',
  'suspicionsEnd',
  'quietTraffic',
] as const;

const counts = () => [0, 10_000] as const;

describe('membership', () => {
  compareWithDefinitions({
    definitions: MEMBERSHIP_DEFINITIONS,
    sources: {
      wild: { seeds: 10, log: (seed) => logOf(wildScenario(seed), seed) },
      churn: { seeds: 40, log: (seed, random) => logOf(churn(random), seed) },
      'an old incarnation': {
        seeds: 10,
        only: ['newerIncarnations'],
        log: (seed, random) =>
          withEdit(logOf(churn(random), seed), random, 'returned', { incarnation: 0 }),
      },
    },
    checks: (_, random) => [
      { check: 'viewsAgree' },
      { check: 'viewsAgree', withinTicks: random.between(0, 3000) },
      { check: 'failedRemoved' },
      { check: 'failedRemoved', withinTicks: random.between(0, 800) },
      { check: 'noFalseRemovals', except: [random.between(1, 3)] },
      { check: 'newerIncarnations' },
      ...RULES.map((rule) => ({ check: 'conforms', rule }) as const),
      { check: 'conforms', rule: 'unsuspected', node: 2 },
      { check: 'conforms', rule: 'keptOnReturn', node: 2, atMost: random.between(0, 1) },
      { check: 'detectionTime', firstTicks: random.between(1, 600), allTicks: 600 },
    ],
    thresholds: {
      viewsAgree: { check: (withinTicks) => ({ check: 'viewsAgree', withinTicks }) },
      failedRemoved: { check: (withinTicks) => ({ check: 'failedRemoved', withinTicks }) },
      noFalseRemovals: { check: (atMost) => ({ check: 'noFalseRemovals', atMost }), range: counts },
      falseSuspicions: { check: (atMost) => ({ check: 'falseSuspicions', atMost }), range: counts },
      messageLoad: { check: (atMost) => ({ check: 'messageLoad', atMost }), range: counts },
      'first removal': { check: (firstTicks) => ({ check: 'detectionTime', firstTicks }) },
      'last removal': { check: (allTicks) => ({ check: 'detectionTime', allTicks }) },
      'first suspicion': {
        check: (firstTicks) => ({ check: 'detectionTime', of: 'suspicion', firstTicks }),
      },
      'last suspicion': {
        check: (allTicks) => ({ check: 'detectionTime', of: 'suspicion', allTicks }),
      },
      dissemination: { check: (atMostTicks) => ({ check: 'disseminationTime', atMostTicks }) },
    },
  });
});

describe('the ring', () => {
  const differences = [{ moving: [1] }, { checksum: 1 }, { zones: [{ node: 5, zone: 'a' }] }];
  compareWithDefinitions({
    definitions: RING_DEFINITIONS,
    sources: {
      wild: {
        seeds: 10,
        // Every node loses its disk during a removal, and none finishes starting again.
        pinned: [30031],
        log: (seed) => logOf(wildScenario(seed, ['quorums', 'atomic']), seed),
      },
      changes: {
        seeds: 40,
        // A spare misses two changes that cancel out, and then adopts the ring that it already has.
        pinned: [1035],
        log: (seed, random) => logOf(ringChanges(random), seed),
      },
      'a different ring': {
        seeds: 10,
        only: ['oneRingPerEpoch'],
        log: (seed, random) =>
          withEdit(
            logOf(ringChanges(random), seed),
            random,
            'ringChanged',
            random.pick(differences),
          ),
      },
    },
    thresholds: {
      within: { check: (withinTicks) => ({ check: 'ringChangesFinish', withinTicks }) },
    },
  });
});

describe('the healthy part of the ring', () => {
  const check = { check: 'ringChangesFinish', healthyOnly: true } as const;
  const { oneRingPerEpoch: _, ...definitions } = RING_DEFINITIONS;
  compareWithDefinitions({
    definitions,
    sources: { faults: { seeds: 10, log: (seed, random) => logOf(lastingFaults(random), seed) } },
    checks: () => [check, { ...check, healthyOnly: false }],
    thresholds: { within: { check: (withinTicks) => ({ ...check, withinTicks }) } },
  });
});
