/** Finds `addOwner` and `removeOwner` steps that the ring would reject. */

import { type FaultStep, singleChangesOf, sparesOf } from '../model/fault-plan';
import { type Address, nodeName } from '../../host/base/address';
import { itemAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { type Scenario, startingNodes } from '../model/scenario';

export interface RejectedOwnerChange {
  /** Index of the step in the fault plan. */
  readonly index: number;
  readonly action: OwnerChange['action'];
  readonly problem: string;
  /**
   * Whether the step would be rejected regardless of its timing. If false, a step that it
   * depends on comes later, or may come from a test.
   */
  readonly isAlways: boolean;
}

interface OwnerChange {
  readonly action: 'addOwner' | 'removeOwner';
  readonly member: Address;
}

/** @throws InputError if a step changes the owners in a way that can never succeed */
export function requireOwnerChanges(scenario: Scenario): void {
  const idle = findRejectedOwnerChanges(scenario).find(({ isAlways }) => isAlways);
  if (idle === undefined) return;
  throw new InputError(itemAt('faults', scenario.faults[idle.index]!.id), idle.problem);
}

/**
 * Finds the fault steps that the ring would reject, because they add a node that is already an
 * owner, remove a node that is not, or leave fewer owners than replicas.
 */
export function findRejectedOwnerChanges({ faults, cluster }: Scenario): RejectedOwnerChange[] {
  if (faults.every((step) => ownerChangesOf(step).length === 0)) return [];
  const owners = new Set(startingNodes(cluster));
  const spares = sparesOf(faults);
  const selfAdding = cluster.preset ? cluster.later.filter((node) => !spares.includes(node)) : [];
  const earliest = earliestChanges(faults, selfAdding);
  const replicas = cluster.store?.replicas ?? 0;
  return faults.flatMap((step, index) => {
    const action = 'addOwner' in step ? 'addOwner' : 'removeOwner';
    const latest = latestOf(step);
    // The most owners that there can be, if every earlier addition succeeds.
    let most = owners.size;
    for (const [added, at] of earliest.addOwner) if (at <= latest && !owners.has(added)) most++;
    return ownerChangesOf(step).flatMap((move): RejectedOwnerChange[] => {
      const { member } = move;
      // Not an error, because a test or a client may start the node.
      if (selfAdding.includes(member) && startsOf(member, faults).length === 0) {
        const problem = `${nodeName(member)} is not an owner, and no step starts it`;
        return [{ index, action, problem, isAlways: false }];
      }
      if (owners.has(member) === (move.action === 'addOwner')) {
        const opposite = move.action === 'addOwner' ? earliest.removeOwner : earliest.addOwner;
        const before = opposite.get(member);
        if (before === undefined || before > latest) {
          const isAlways = before === undefined;
          const problem = describeRejection(move, isAlways, selfAdding.includes(member));
          return [{ index, action, problem, isAlways }];
        }
      }
      if (action === 'addOwner' || --most >= replicas || !owners.has(member)) return [];
      const problem = `removing ${nodeName(member)} would leave ${most} owners, but each key needs ${replicas} replicas`;
      return [{ index, action, problem, isAlways: true }];
    });
  });
}

/** The earliest tick at which each member is added or removed. */
type EarliestChanges = Readonly<Record<OwnerChange['action'], ReadonlyMap<Address, number>>>;

/** @param selfAdding the production nodes that add themselves to the ring once they have started */
function earliestChanges(
  faults: readonly FaultStep[],
  selfAdding: readonly Address[],
): EarliestChanges {
  const earliest = {
    addOwner: new Map(selfAdding.map((node) => [node, earliestStart(node, faults)])),
    removeOwner: new Map<Address, number>(),
  };
  for (const step of faults) {
    for (const { action, member } of ownerChangesOf(step)) {
      const ofAction = earliest[action];
      ofAction.set(member, Math.min(ofAction.get(member) ?? Infinity, earliestOf(step)));
    }
  }
  return earliest;
}

function earliestStart(node: Address, faults: readonly FaultStep[]): number {
  const starts = startsOf(node, faults);
  return starts.length === 0 ? 0 : Math.min(...starts.map(earliestOf));
}

function startsOf(node: Address, faults: readonly FaultStep[]): FaultStep[] {
  return faults.filter(
    (step) => 'start' in step && 'nodes' in step.start && step.start.nodes.includes(node),
  );
}

function ownerChangesOf(step: FaultStep): OwnerChange[] {
  return singleChangesOf(step).flatMap((change): OwnerChange[] => {
    if ('removeOwner' in change) return [{ action: 'removeOwner', member: change.removeOwner }];
    const comes: OwnerChange = { action: 'addOwner', member: change.addOwner };
    if (change.replaces === undefined) return [comes];
    return [comes, { action: 'removeOwner', member: change.replaces }];
  });
}

function earliestOf(step: FaultStep): number {
  if ('at' in step) return step.at;
  return 'every' in step ? step.first : 0;
}

function latestOf(step: FaultStep): number {
  if ('at' in step) return step.at;
  return 'every' in step ? step.last : Infinity;
}

function describeRejection(
  { action, member }: OwnerChange,
  isAlways: boolean,
  addsItself: boolean,
): string {
  const adds = addsItself ? 'starts' : 'adds';
  const [is, undoes] =
    action === 'addOwner' ? ['is already an owner', 'removes'] : ['is not an owner', adds];
  const why = isAlways ? `no step ${undoes} it` : `the step that ${undoes} it comes later`;
  return `${nodeName(member)} ${is}, and ${why}`;
}
