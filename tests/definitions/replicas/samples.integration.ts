/** Compares the samples of a large transparent store with exact looks into the same run. */

import { RecordSnapshot } from '../../../src/application/record-snapshot';
import type { Expectation } from '../../../src/scenario/model/expectation';
import { ringStore, STABILIZATION_BUGS } from '../../support/ring-store';
import { Choices } from '../choices';
import { requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import type { Log } from '../definition';
import { logOf, verdictsOf } from '../logs';
import { changingRing } from './changing-ring';
import { lostReplicas } from './lost-replicas';

const CHECKS: readonly Expectation[] = [
  { check: 'stabilizes' },
  ...(['replicated', 'replicasAgree'] as const).flatMap((check) => [
    { check },
    ...[5, 100, 2000].map((withinTicks) => ({ check, withinTicks })),
  ]),
];

const seen = new Set<string>();
afterEach(() => jest.restoreAllMocks());

test.each(seedsUpTo(8, [10]))(
  'a check fails on samples only if it truly fails, seed %s',
  (seed) => {
    const random = new Choices(seed, 'samples');
    const file = random.chance(75) ? changingRing(random) : lostReplicas(random, 'confirm');
    const clients = {
      clients: 2,
      keys: 3,
      ratePerClient: '2/s',
      mix: { put: '80%', delete: '20%' },
    };
    const workload = { ...(file['workload'] as object), ...random.maybe(50, clients) };
    const bug = random.pick([
      undefined,
      'ignores every change',
      random.pick(STABILIZATION_BUGS),
    ] as const);
    const store = ringStore({ bug, placesKeys: random.chance(30) });
    const exact = logOf({ ...file, workload }, seed, { store });
    jest.spyOn(RecordSnapshot.prototype, 'size', 'get').mockReturnValue(random.pick([300, 3000]));
    const sampled = logOf({ ...file, workload }, seed, { store });
    expect(sampled.run.fingerprint).toBe(exact.run.fingerprint);
    // A test can end between two samples.
    const ends = [exact.end, random.between(1, exact.end)];
    const judge = (log: Log) =>
      ends.flatMap((end) => {
        const events = end === log.end ? log.events : log.events.filter(({ time }) => time < end);
        return verdictsOf({ ...log, events, end }, CHECKS);
      });
    const truths = judge(exact);
    const lines = judge(sampled).flatMap(({ check, verdict, reason }, i) => {
      seen.add(`${check}: ${verdict}`);
      const isFalse = verdict === 'fail' && truths[i]!.verdict !== 'fail';
      return isFalse ? `${JSON.stringify(CHECKS[i % CHECKS.length])}: ${reason}` : [];
    });
    requireNoDisagreement(lines, seed, exact.text);
  },
);

requireSeen(
  seen,
  CHECKS.flatMap(({ check }) => [`${check}: pass`, `${check}: fail`]),
);
