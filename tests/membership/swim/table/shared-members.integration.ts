/** Shared view storage must give each node the same view as separate storage. */

import * as fc from 'fast-check';

import { createApplication } from '../../../../src/application/create-application';
import type { FaultStep } from '../../../../src/scenario/model/fault-plan';
import { SeparateMembers } from '../../../../src/membership/swim/table/member-store';
import {
  ALIVE,
  DEAD,
  LEFT,
  type Members,
  SUSPECT,
} from '../../../../src/membership/swim/table/members';
import { SharedMembers } from '../../../../src/membership/swim/table/shared-members';
import { cluster } from '../../../../src/scenario/builder/cluster';
import { scaledTrials } from '../../../support/trials';

/** A small number, so that all views occasionally agree. */
const NODES = 5;
const ADDRESSES = 7;
const STATES = [ALIVE, SUSPECT, DEAD, LEFT];

type Change =
  | {
      readonly does: 'learns';
      readonly node: number;
      readonly member: number;
      readonly state: number;
    }
  | { readonly does: 'restarts' | 'goes'; readonly node: number };

const node = fc.integer({ min: 1, max: NODES });
const change: fc.Arbitrary<Change> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({
      does: fc.constant('learns' as const),
      node,
      member: fc.integer({ min: 1, max: ADDRESSES }),
      state: fc.integer({ min: 0, max: 4 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ does: fc.constantFrom('restarts', 'goes'), node }) },
);

/** `what` encodes the state in its low two bits and the incarnation in the rest. */
function learn(members: Members, member: number, what: number): void {
  const known = members.find(member);
  const index = known < 0 ? members.add(member, 0) : known;
  members.set(index, STATES[what % 4]!, Math.floor(what / 4));
}

function contents(members: Members): unknown[] {
  const rows = Array.from({ length: ADDRESSES + 1 }, (_, address) => {
    const index = members.find(address);
    if (index < 0) return undefined;
    return [index, members.stateAt(index), members.incarnationAt(index), members.addressAt(index)];
  });
  return [members.size, members.viewSize, ...rows];
}

test('a shared store gives each node the same view as separate stores', async () => {
  const converged: fc.Arbitrary<readonly number[]> = fc.constantFrom([], [1, 2, 3]);
  await fc.assert(
    fc.property(converged, fc.array(change, { maxLength: 300, size: 'max' }), (first, changes) => {
      const stores = [new SharedMembers(first), new SeparateMembers(first)];
      const views = stores.map(
        (store) => new Map(first.map((each) => [each, store.firstView(each)])),
      );
      for (const each of changes) {
        for (const [i, store] of stores.entries()) {
          const mine = views[i]!;
          if (each.does === 'learns' && mine.has(each.node)) {
            learn(mine.get(each.node)!, each.member, each.state);
          } else if (each.does !== 'learns') {
            if (mine.delete(each.node)) store.discardView(each.node);
            if (each.does === 'restarts') mine.set(each.node, store.newView(each.node));
          }
        }
      }
      const [shared, separate] = views;
      for (const [each, members] of separate!) {
        expect(contents(shared!.get(each)!)).toEqual(contents(members));
      }
    }),
    { numRuns: scaledTrials(500) },
  );
});

test('a fact is freed once all running nodes hold it or none does', () => {
  const store = new SharedMembers([1, 2, 3]);
  const views = [1, 2, 3].map((each) => store.firstView(each));
  expect(store.facts).toBe(0);
  for (const [i, members] of views.entries()) {
    members.set(1, SUSPECT, 0);
    expect(store.facts).toBe(i === 2 ? 0 : 1);
  }
  views[0]!.set(1, DEAD, 0);
  views[0]!.set(1, ALIVE, 1);
  expect(store.facts).toBe(1);
  views[2]!.set(1, ALIVE, 1);
  store.discardView(2);
  expect(store.facts).toBe(0);
});

test('a new view is empty and does not delay freeing facts about members unknown to it', () => {
  const store = new SharedMembers([1, 2]);
  const views = [1, 2].map((each) => store.firstView(each));
  const newcomer = store.newView(9);
  expect(contents(newcomer).slice(0, 2)).toEqual([0, 0]);
  expect([1, 2, 9].map((each) => newcomer.find(each))).toEqual([-1, -1, -1]);
  for (const members of views) members.set(1, DEAD, 0);
  expect(store.facts).toBe(0);
  newcomer.add(2, 0);
  expect(newcomer.stateAt(1)).toBe(ALIVE);
  expect(newcomer.find(1)).toBe(-1);
});

const SECOND = 1000;
const anyNode = fc.integer({ min: 1, max: 12 }).map((each) => ({ nodes: [each] }));
const at = fc.integer({ min: 1, max: 90 * SECOND });
const time = fc.integer({ min: SECOND, max: 40 * SECOND });
const fault = fc.oneof(
  fc.record({ at, crash: anyNode, restartAfter: time }),
  fc.record({ at, crash: anyNode }),
  fc.record({ at, leave: anyNode }),
  fc.record({ at, pause: anyNode, for: time }),
  fc.record({
    at,
    partition: fc.tuple(anyNode, fc.constant({ draw: 'half' as const })),
    for: time,
  }),
  fc.record({ at, start: fc.constantFrom({ nodes: [13] }, { nodes: [14] }) }),
);

describe.each(['swim', 'lifeguard'] as const)('a run of %s', (protocol) => {
  test.each(['converged', 'joining'] as const)(
    'that starts %s is identical with and without shared views',
    async (start) => {
      const runs = fc.record({
        plan: fc.array(fault, { maxLength: 12, size: 'max' }),
        loss: fc.constantFrom(0, 0.05, 0.3),
        duplicate: fc.constantFrom(0, 0.2),
        seed: fc.string(),
      });
      await fc.assert(
        fc.property(runs, ({ plan, loss, duplicate, seed }) => {
          const faults = plan.map((step, i) => ({
            id: `f${i}`,
            ...step,
          })) as unknown as FaultStep[];
          const scenario = cluster({
            nodes: 14,
            later: [13, 14],
            start,
            durationTicks: 120 * SECOND,
            membership: { protocol, introducers: [1, 2] },
            network: {
              delay: { distribution: 'uniform', minTicks: 5, maxTicks: 80 },
              duplicate,
              maxMessageBytes: 400,
              loss: { probability: loss, firstTick: 0, lastTick: 119 * SECOND },
            },
            faults,
          });
          const [together, apart] = [true, false].map((sharedViews) => {
            const application = createApplication(scenario, seed, [], { sharedViews });
            application.advance();
            const { kernel } = application;
            return [application.run().fingerprint, kernel.upNodes().map((n) => kernel.inspect(n))];
          });
          expect(together).toEqual(apart);
        }),
        { numRuns: scaledTrials(20) },
      );
    },
  );
});
