/** fast-check arbitraries for fault plans on five nodes over 60 ticks. */

import * as fc from 'fast-check';
import { numberIn } from '../../src/scenario/values/field-ranges';
import type { Action, FaultStep, Target, Trigger } from '../../src/scenario/model/fault-plan';
import type { LinkSettings } from '../../src/simulation/network/links';

export const PLAN_NODES = 5;
export const PLAN_TICKS = 60;
export const PLAN_KEYS = ['k1', 'k2', 'k3'];

const tick = fc.integer({ min: 0, max: PLAN_TICKS - 1 });
const ticks = fc.integer({ min: 1, max: 20 });
const node = fc.integer({ min: 1, max: PLAN_NODES });
const of = fc.constantFrom(...PLAN_KEYS);

/** Targets that are chosen at random from the live nodes. */
const randomTarget: fc.Arbitrary<Target> = fc.oneof(
  fc.constant({ draw: 'one' } as const),
  fc.constant({ draw: 'half' } as const),
  fc.record({ random: fc.integer({ min: 1, max: 3 }) }),
  fc.record({ replicas: fc.integer({ min: 1, max: 2 }), of }),
);

const target: fc.Arbitrary<Target> = fc.oneof(
  randomTarget,
  fc.record({ nodes: fc.uniqueArray(node, { maxLength: 3 }) }),
  fc.record({ replica: fc.constantFrom('primary', 'secondary', 'tertiary'), of }),
  fc.record({ noReplicaOf: of }),
  fc.record({ coordinatorOf: of }),
  fc.constant({ introducers: true } as const),
  fc.record({ slots: fc.tuple(fc.nat(511), fc.nat(511)) }),
);

const fixedTrigger: fc.Arbitrary<Trigger> = fc.oneof(
  fc.record({ at: tick }),
  fc
    .tuple(ticks, tick, tick)
    .map(([every, a, b]) => ({ every, first: Math.min(a, b), last: Math.max(a, b) })),
);
const kinds = ['crashed', 'started', 'suspected', 'removed', 'joined', 'invoked', 'completed'];
const trigger: fc.Arbitrary<Trigger> = fc.oneof(
  { weight: 3, arbitrary: fixedTrigger },
  {
    weight: 1,
    arbitrary: fc.record({
      when: fc.oneof(
        fc.record({ kind: fc.constantFrom(...kinds, 'lost', 'changed', 'paused') }),
        fc.record({ kind: fc.constantFrom(...kinds), node }),
        fc.record({ kind: fc.constantFrom('removed', 'suspected', 'left'), member: node }),
        fc.record({ kind: fc.constantFrom('invoked', 'completed', 'served'), key: of }),
      ),
      after: ticks,
      times: fc.integer({ min: 1, max: 3 }),
    }),
  },
);

/** Generates a random subset of the fields. Omitted fields are absent, never undefined. */
function some<T extends object>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) {
  return fc.record(fields, { requiredKeys: [] }) as fc.Arbitrary<Partial<T>>;
}

const share = fc.constantFrom(0, 0.3, 1);
const settings: fc.Arbitrary<Partial<LinkSettings>> = some<LinkSettings>({
  delay: fc.constantFrom(
    { distribution: 'constant', ticks: 4 } as const,
    { distribution: 'uniform', minTicks: 1, maxTicks: 6 } as const,
  ),
  loss: share,
  duplicate: share,
  reorder: share,
  capacity: fc.integer({ min: 1, max: 3 }),
  bandwidth: fc.integer({ min: 100_000, max: 1_000_000 }),
  cut: fc.boolean(),
  hold: fc.boolean(),
});

/** Actions that neither crash nor pause a node. */
function quietAction(targets: fc.Arbitrary<Target>): fc.Arbitrary<Action> {
  return fc.oneof(
    withSome(
      { partition: fc.array(targets, { minLength: 2, maxLength: 3 }).filter(areApart) },
      { oneWay: fc.boolean(), for: ticks },
    ),
    withSome({ link: settings }, { from: targets, to: targets, for: ticks }),
    withSome(
      { clock: targets },
      {
        driftPpm: fc.integer({ min: -900_000, max: 900_000 }),
        stepTicks: fc.integer({ min: -50, max: 500 }),
      },
    ),
    withSome({ disk: targets }, { slowTicks: fc.nat(5), full: fc.boolean() }),
  ) as fc.Arbitrary<Action>;
}

/** Returns whether the groups' explicit node lists are disjoint. */
function areApart(groups: readonly Target[]): boolean {
  const named = groups.flatMap((group) => ('nodes' in group ? group.nodes : []));
  return new Set(named).size === named.length;
}

function withSome(
  all: Record<string, fc.Arbitrary<unknown>>,
  optional: Record<string, fc.Arbitrary<unknown>>,
): fc.Arbitrary<object> {
  return fc.record({ ...all, ...optional }, { requiredKeys: Object.keys(all) });
}

const action = fc.oneof(
  { weight: 2, arbitrary: quietAction(target) },
  {
    weight: 2,
    arbitrary: fc.oneof(
      withSome({ crash: target }, { restartAfter: ticks, wipe: fc.boolean() }),
      withSome({ start: target }, { wipe: fc.boolean() }),
      withSome({ leave: target }, {}),
      withSome({ pause: target }, { for: ticks }),
      withSome({ resume: target }, {}),
    ) as fc.Arbitrary<Action>,
  },
);

const lose = fc.record({
  at: tick,
  lose: fc.record({ from: node, to: node, order: fc.nat(2) }).filter(({ from, to }) => from !== to),
});

/** A step without its id. */
type Nameless = Trigger & Action;

function named(steps: readonly Nameless[]): FaultStep[] {
  return steps.map((step, i) => ({ id: `s${i}`, ...step }));
}

/** Plans with any kind of step, including steps that heal another step. */
export const plan: fc.Arbitrary<FaultStep[]> = fc
  .array(
    fc.oneof(
      {
        weight: 8,
        arbitrary: fc.tuple(trigger, action).map(([t, a]) => ({ ...t, ...a })),
      },
      { weight: 1, arbitrary: lose },
      {
        weight: 1,
        arbitrary: fc
          .tuple(trigger, fc.constantFrom('s0', 's1', 's0 #1', 's1 #2'))
          .map(([t, heal]) => ({ ...t, heal })),
      },
    ),
    { minLength: 2, maxLength: 7 },
  )
  .chain((steps) => fc.tuple(fc.constant(steps), fc.nat(9)))
  .map(([steps, width]) => named(steps).map((step) => ranged(step, width)))
  // Only partitions and link faults can be healed.
  .filter((steps) =>
    steps.every(
      (step) =>
        !('heal' in step) ||
        steps.some((other) => changesLinks(other) && step.heal.split(' ')[0] === other.id),
    ),
  );

/** Turns the durations of a repeating step into ranges that are sampled each time it fires. */
function ranged(step: FaultStep, width: number): FaultStep {
  const isOnce = 'at' in step || ('when' in step && step.times === 1);
  if (isOnce || width === 0) return step;
  const fields = ['every', 'after', 'restartAfter', 'for', 'slowTicks'] as const;
  const ranges = fields.flatMap((field) => {
    const low = numberIn(step, [field]);
    return low === undefined ? [] : [{ field: [field], low, high: low + width }];
  });
  return ranges.length === 0 ? step : { ...step, ranges };
}

function changesLinks(step: FaultStep): boolean {
  return 'partition' in step || 'link' in step;
}

/** Plans with fixed times and random targets that neither crash nor pause a node. */
export const quietPlan: fc.Arbitrary<FaultStep[]> = fc
  .array(
    fc.tuple(fixedTrigger, quietAction(randomTarget)).map(([t, a]) => ({ ...t, ...a })),
    { minLength: 2, maxLength: 5 },
  )
  .map(named);
