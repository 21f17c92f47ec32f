/**
 * Settings that have an effect, but not the one that their names suggest. Saved scenarios depend on
 * these effects, so the reader warns about them.
 */

import { parameterOf } from '../../membership/core/parameters';
import type { Scenario } from '../model/scenario';
import { findIgnoredKeys, type IsSet } from './conditions';
import type { Problem } from './core/tree';

interface Pitfall {
  /** The key that gets the warning, if it is set. */
  readonly key: string;
  /** The key whose default causes the surprise. A user who sets it has chosen, and gets no warning. */
  readonly cause?: string;
  readonly occurs: (scenario: Scenario) => boolean;
  readonly text: string;
}

const PITFALLS: readonly Pitfall[] = [
  {
    key: 'cluster.replication.quorum',
    cause: 'cluster.replication.hints.countTowardW',
    occurs: ({ cluster: { store } }) => store?.quorum === 'sloppy' && !store.hints!.countTowardW,
    text: "a write still needs `w` of the key's own replicas, unless you set `hints.countTowardW: true`",
  },
  {
    key: 'cluster.replication.antiEntropy.every',
    cause: 'cluster.replication.offerRetry',
    occurs: ({ cluster: { store, nodes } }) =>
      store?.antiEntropy !== undefined &&
      store.antiEntropy.everyTicks * (nodes - 1) < store.offerRetryTicks,
    text: 'rounds will be skipped, because two nodes compare at most once per `offerRetry`; shorten that too',
  },
  {
    key: 'cluster.membership.healLimit',
    occurs: ({ cluster: { preset, membership }, durationTicks }) =>
      preset !== undefined && Number(parameterOf(membership, 'healLimitTicks')) < durationTicks,
    text: "does not stop the pings to introducers, and the production preset makes a node's known peers its introducers",
  },
  {
    key: 'cluster.membership.suspicionMaxTimeoutMult',
    cause: 'cluster.membership.suspicionMult',
    occurs: ({ cluster: { membership, nodes } }) =>
      Number(parameterOf(membership, 'suspicionMaxTimeoutMult')) > 1 &&
      nodes < Number(parameterOf(membership, 'suspicionMult')),
    text: 'changes only the deadlines of checks, because the cluster has fewer nodes than `suspicionMult`',
  },
  {
    key: 'workload.stamp',
    occurs: ({ cluster }) => cluster.store?.atomic === true,
    text: 'does not decide versions with `replication.atomic`, where only library and gRPC clients retry writes',
  },
  {
    key: 'cluster.ring',
    cause: 'cluster.ring.hash',
    occurs: ({ cluster }) => cluster.preset !== undefined && cluster.ring.hash === 'course',
    text: "this short form discards the production preset's ring settings, which turns off `atomic`; remove it",
  },
  {
    key: 'cluster.ring.preset',
    occurs: ({ cluster }) => cluster.preset !== undefined,
    text: 'does not change `hash`, `n`, `r` or `w`, which the production preset sets; set them individually',
  },
  {
    key: 'network.reorder',
    occurs: ({ network }) => network.reorder === 1 && network.delay.distribution === 'constant',
    text: 'at 100%, every message takes twice the constant `latency`, so none overtakes another; use 50%',
  },
];

/** Returns one warning for each key that is ignored or misleading. */
export function findKeyWarnings(scenario: Scenario, isSet: IsSet): Problem[] {
  const pitfalls = pitfallsOf(scenario, isSet).map(({ key, text }) => ({
    path: key.split('.'),
    isOfKey: true,
    text,
  }));
  const all = [...findIgnoredKeys(scenario, isSet), ...pitfalls];
  const keys = all.map(({ path }) => path.join('.'));
  return all.filter((_, i) => keys.indexOf(keys[i]!) === i);
}

/** The keys that a file must state, even with their default values, to get no warning. */
export function surprisingDefaults(scenario: Scenario, isSet: IsSet): string[] {
  return pitfallsOf(scenario, isSet).flatMap(({ cause }) => cause ?? []);
}

function pitfallsOf(scenario: Scenario, isSet: IsSet): Pitfall[] {
  return PITFALLS.filter(
    ({ key, cause, occurs }) =>
      isSet(key) && (cause === undefined || !isSet(cause)) && occurs(scenario),
  );
}
