/** A fault costs what it touches: the checks and measures do not visit the keys of other nodes. */

import { Expectations } from '../../../src/analysis/checks/expectations';
import { KeyValueCollector } from '../../../src/analysis/measures/key-value-measures';
import { ReplicaPlacement } from '../../../src/analysis/state/replica-placement';
import { allNodes } from '../../../src/host/base/address';
import { mergeSinks } from '../../../src/host/base/events';
import { ringPlan } from '../../../src/scenario/model/scenario';
import { sweep } from '../../support/trials';
import { StoreHistory } from '../support/store-history';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const NODES = 30;
/** The keys of n1, on which all faults fall. */
const OWN_KEYS = 300;

const SCENARIO = pinnedScenarioOf(`duration: 60s
cluster: { nodes: ${NODES}, preset: production, replication: { atomic: false } }
expect:
  - { replicated: { within: 1s } }
  - { replicasAgree: { within: 1s } }
  - acknowledgedWritesSurvive
  - quorumsKeepAcknowledged
  - quorumsMeet
  - storageKeepsAcknowledged
  - damageIsNotHidden
  - versionsNeverFall
  - readsAreMonotone
  - lemmasHold
  - cacheCoherent`);

const WITHOUT_N1 = {
  epoch: 3,
  checksum: 1,
  coordinator: 2,
  boot: 1,
  added: [],
  taken: [1],
  moving: [],
  places: [],
  replacing: [],
};

/** Counts the entries of every map and set that is iterated, and every lookup in one. */
function workOf(action: () => void): number {
  let work = 0;
  const restores = [Map.prototype, Set.prototype].flatMap((prototype) =>
    ['keys', 'values', 'entries', 'forEach', Symbol.iterator, 'has', 'get'].flatMap((name) => {
      const original = Reflect.get(prototype, name) as
        ((...args: unknown[]) => unknown) | undefined;
      if (original === undefined) return [];
      const isLookup = name === 'has' || name === 'get';
      Reflect.set(prototype, name, function (this: Set<unknown>, ...args: unknown[]) {
        work += isLookup ? 1 : this.size;
        return original.apply(this, args);
      });
      return () => Reflect.set(prototype, name, original);
    }),
  );
  try {
    action();
  } finally {
    for (const restore of restores) restore();
  }
  return work;
}

/** Returns the work of each kind of fault, in a cluster with this many keys. */
function costsWith(keys: number): Record<string, number> {
  const sinks = [...new Expectations(SCENARIO).sinks, ...KeyValueCollector.of(SCENARIO)!.sinks];
  const history = new StoreHistory(mergeSinks(sinks)).starts(allNodes(NODES));
  const placement = new ReplicaPlacement(3, ringPlan(SCENARIO.cluster));
  const left = { own: OWN_KEYS, other: keys - OWN_KEYS };
  for (let i = 1; left.own + left.other > 0; i++) {
    const replicas = placement.replicasOf(`k${i}`);
    const kind = replicas.includes(1) ? 'own' : 'other';
    if (left[kind] === 0) continue;
    left[kind]--;
    const put = history.createRequest(0, 'put', `k${i}`, 'v');
    history.invokes(2, put).serves(replicas, put, { version: 1 }).completes(2, put, { version: 1 });
  }
  // Some listeners do their work when the next tick begins.
  let tick = 1;
  const endTick = () => history.at(++tick).does('read', 'other', 0, '');
  endTick();
  const faults = {
    crash: () => history.emit('crashed', 1),
    start: () => history.starts([1]),
    replay: () => history.replaysWal(1, {}),
    removal: () => history.emit('removed', 2, { member: 1 }),
    ringChange: () => history.emit('ringChanged', 2, WITHOUT_N1),
  };
  const costOf = (fault: () => void) =>
    workOf(() => {
      fault();
      endTick();
    });
  return Object.fromEntries(Object.entries(faults).map(([name, fault]) => [name, costOf(fault)]));
}

test.each(sweep([1000], [10_000]))('ten times as many as %i keys add no work', (keys) => {
  const few = costsWith(keys);
  const many = costsWith(10 * keys);
  expect(few['crash']).toBeGreaterThan(OWN_KEYS);
  for (const [fault, work] of Object.entries(many))
    expect({ fault, isProportional: work <= 1.1 * few[fault]! }).toEqual({
      fault,
      isProportional: true,
    });
});
