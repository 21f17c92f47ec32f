import type { Document } from '../../support/random-scenarios';
import { FEATURES, RULE_BUGS, tokenStore, type Trait } from '../../support/token-store';
import { Choices } from '../choices';
import { requireNoDisagreement, requireSeen, seedsUpTo } from '../compare';
import { logOf, verdictsOf } from '../logs';
import { changingRing } from './changing-ring';
import { STORE_RULES } from './store-rules';

/** The definitions would see the hints that `stored` hides. */
const TRAITS: Trait[] = [...FEATURES, ...RULE_BUGS.filter((bug) => bug !== 'hides its hints')];
const CHECKS = Object.keys(STORE_RULES) as (keyof typeof STORE_RULES)[];
const seen = new Set<string>();

/** Adds TTLs, clock faults, a slow disk and a power failure to a ring that keeps changing. */
function scenarioFor(traits: readonly Trait[], random: Choices): Document {
  const file = changingRing(random, { n: 3, w: random.between(2, 3), timeout: '300ms' });
  const { operations } = file['workload'] as { operations: Record<string, unknown>[] };
  for (const each of operations)
    if (traits.includes('TTLs') && 'value' in each) each['ttl'] = random.pick(['3s', '20s']);
  const at = () => `${random.pick([3000, 5500, 13_500])}ms`;
  const node = () => `n${random.between(1, 4)}`;
  const slow = node();
  const more = [
    [{ at: at(), clock: { nodes: node(), step: random.pick(['-3s', '3s']) } }],
    [{ at: at(), clock: { nodes: node(), drift: '-500000ppm' } }],
    [
      { at: at(), disk: { nodes: slow, slowSync: '1s' } },
      { at: '16s', disk: { nodes: slow, slowSync: '0s' } },
    ],
    [{ at: '4030ms', crash: { nodes: 'n2', unsynced: 'lost', restartAfter: '1s' } }],
    [{ at: at(), link: { to: node(), messages: ['request', 'reply'], cut: true, for: '1500ms' } }],
  ].flatMap((steps): Document[] => (random.chance(30) ? steps : []));
  const latency = { distribution: 'uniform', min: '10ms', max: '80ms' };
  const network = { ...(file['network'] as Document), latency };
  return {
    ...file,
    network,
    disk: { fsync: '20ms' },
    faults: [...(file['faults'] as Document[]), ...more],
  };
}

test.each(seedsUpTo(TRAITS.length))('the rules agree with their definitions, seed %s', (seed) => {
  const random = new Choices(seed, 'store rules');
  const traits = [TRAITS[Number(seed) % TRAITS.length]!, random.pick(FEATURES)];
  const log = logOf(scenarioFor(traits, random), seed, { store: tokenStore(...traits) });
  const verdicts = verdictsOf(
    log,
    CHECKS.map((check) => ({ check })),
  );
  const lines = CHECKS.flatMap((check, i) => {
    const { verdict, reason } = verdicts[i]!;
    const fails = STORE_RULES[check](log);
    seen.add(`${check}: ${verdict}`);
    const isCorrect = !RULE_BUGS.some((bug) => traits.includes(bug));
    const isWrong = fails !== (verdict === 'fail') || (fails && isCorrect);
    return isWrong ? `${traits.join()}: ${check} fails: ${fails}; got ${verdict} (${reason})` : [];
  });
  requireNoDisagreement(lines, seed, log.text);
});

requireSeen(
  seen,
  CHECKS.flatMap((check) => [`${check}: pass`, `${check}: fail`]),
);
