import quorumStore from '../../../examples/quorum-store';
import { Stabilizer } from '../../../src/hash-table/repair/stabilizer';
import type { Document } from '../../support/random-scenarios';
import { ringStore, STABILIZATION_BUGS } from '../../support/ring-store';
import { Choices } from '../choices';
import { compareWithDefinitions, requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import { eventsOf } from '../definition';
import { logOf, verdictsOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { changingRing } from './changing-ring';
import { lostReplicas } from './lost-replicas';
import { stabilizes } from './stabilizes';
import { withTrueVersions } from './true-versions';

function builtIn(random: Choices, rebalance: boolean): Document {
  const replication = {
    clock: random.pick(['wall', 'hybrid', 'vector']),
    rebalance,
    ...random.maybe(30, { tombstoneGrace: '4s' }),
    ...random.maybe(30, { readRepair: 'async' }),
  };
  return changingRing(random, replication, random.maybe(50, { storage: { kind: 'log' } }));
}

compareWithDefinitions({
  definitions: { stabilizes },
  sources: {
    'a wild scenario': {
      seeds: 8,
      log: (seed) => logOf(wildScenario(seed, ['quorums', 'vectors', 'production']), seed),
    },
    'a ring that keeps changing': {
      seeds: 12,
      // A node returns with a write that is concurrent with the owed one.
      pinned: [298],
      log(seed, random) {
        if (random.chance(15)) jest.spyOn(Stabilizer.prototype, 'onRing').mockImplementation();
        return logOf(builtIn(random, random.chance(60)), seed);
      },
    },
  },
});

test.each(seedsUpTo(4))('the built-in ring stabilizes, seed %s', (seed) => {
  const random = new Choices(seed, 'a correct ring');
  const log = logOf(builtIn(random, true), seed);
  const { verdict, reason } = verdictsOf(log, [{ check: 'stabilizes' }])[0]!;
  requireNoDisagreement(verdict === 'fail' ? [reason] : [], seed, log.text);
});

describe('a transparent store', () => {
  const seen = new Set<string>();

  test.each(seedsUpTo(12))('has the verdict that its true versions give, seed %s', (seed) => {
    const random = new Choices(seed, 'a transparent store');
    const bug = random.pick([
      undefined,
      'ignores every change',
      random.pick(STABILIZATION_BUGS),
    ] as const);
    const log = logOf(changingRing(random), seed, { store: ringStore({ bug }) });
    const answer = stabilizes(withTrueVersions(log), { check: 'stabilizes' });
    const { verdict, reason } = verdictsOf(log, [{ check: 'stabilizes' }])[0]!;
    seen.add(answer);
    const line = `${bug ?? 'no bug'}: ${answer} by definition, but got ${verdict} (${reason})`;
    const isWrong = verdict !== answer || (bug === undefined && verdict === 'fail');
    requireNoDisagreement(isWrong ? [line] : [], seed, log.text);
  });

  requireSeen(seen, ['pass', 'fail']);
});

describe('when all replicas of a key fail', () => {
  test.each(seedsUpTo(1, [36]))(
    'a store that hands keys off has its true verdict, seed %s',
    (seed) => {
      const random = new Choices(seed, 'lost replicas');
      const bug = random.pick([undefined, undefined, 'ignores removals', 'ignores joins'] as const);
      const log = logOf(lostReplicas(random, 'confirm'), seed, { store: ringStore({ bug }) });
      const fails = stabilizes(withTrueVersions(log), { check: 'stabilizes' }) === 'fail';
      const { verdict, reason } = verdictsOf(log, [{ check: 'stabilizes' }])[0]!;
      const line = `${bug ?? 'no bug'}: ${fails ? 'fails' : 'holds'} by definition, but got ${verdict} (${reason})`;
      // A write with an unknown outcome can outrank any other, so it may hide an old copy.
      const mayMiss = eventsOf(log, 'completed').some(({ data }) => data.outcome === 'unknown');
      const isWrong = fails
        ? bug === undefined || (verdict !== 'fail' && !mayMiss)
        : verdict === 'fail';
      requireNoDisagreement(isWrong ? [line] : [], seed, log.text);
    },
  );

  test.each(seedsUpTo(1, [126]))(
    'a store that keeps its former keys is not blamed, seed %s',
    (seed) => {
      const file = lostReplicas(new Choices(seed, 'lost replicas'), 'replicated');
      const log = logOf(file, seed, { store: quorumStore });
      const { verdict, reason } = verdictsOf(log, [{ check: 'stabilizes' }])[0]!;
      requireNoDisagreement(verdict === 'fail' ? [reason] : [], seed, log.text);
    },
  );
});
