/** Finds `addOwner` and `removeOwner` steps that the ring would reject. */

import type { FaultStep } from '../model/fault-plan';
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
   * Whether the step would be rejected regardless of its timing. If false, it is only scheduled
   * before a step that it depends on.
   */
  readonly isAlways: boolean;
}

interface OwnerChange {
  readonly action: 'addOwner' | 'removeOwner';
  readonly member: Address;
  /** True if the member is removed because another node replaces it. */
  readonly isReplaced: boolean;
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
  const earliest = earliestChanges(faults);
  const replicas = cluster.store?.replicas ?? 0;
  return faults.flatMap((step, index) => {
    const action = 'addOwner' in step ? 'addOwner' : 'removeOwner';
    return ownerChangesOf(step).flatMap((move): RejectedOwnerChange[] => {
      if (owners.has(move.member) !== (move.action === 'addOwner')) {
        const problem = describeTooFewOwners(step, move, owners, earliest, replicas);
        return problem === undefined ? [] : [{ index, action, problem, isAlways: true }];
      }
      const opposite = move.action === 'addOwner' ? earliest.removeOwner : earliest.addOwner;
      const before = opposite.get(move.member);
      if (before !== undefined && before <= latestOf(step)) return [];
      const isAlways = before === undefined;
      return [{ index, action, problem: describeRejection(move, isAlways), isAlways }];
    });
  });
}

/** The earliest tick at which each member is added or removed. */
type EarliestChanges = Readonly<Record<OwnerChange['action'], ReadonlyMap<Address, number>>>;

function earliestChanges(faults: readonly FaultStep[]): EarliestChanges {
  const earliest = {
    addOwner: new Map<Address, number>(),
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

/**
 * Returns an error message if removing an owner would leave fewer owners than replicas, even if
 * every earlier `addOwner` step succeeds.
 */
function describeTooFewOwners(
  step: FaultStep,
  { action, member, isReplaced }: OwnerChange,
  owners: ReadonlySet<Address>,
  { addOwner }: EarliestChanges,
  replicas: number,
): string | undefined {
  if (action === 'addOwner' || isReplaced) return undefined;
  const latest = latestOf(step);
  let most = owners.size;
  for (const [added, at] of addOwner) if (at <= latest && !owners.has(added)) most++;
  if (most > replicas) return undefined;
  return `removing ${nodeName(member)} would leave ${most - 1} owners, but each key needs ${replicas} replicas`;
}

function ownerChangesOf(step: FaultStep): OwnerChange[] {
  if ('removeOwner' in step) {
    return [{ action: 'removeOwner', member: step.removeOwner, isReplaced: false }];
  }
  if (!('addOwner' in step)) return [];
  const comes: OwnerChange = { action: 'addOwner', member: step.addOwner, isReplaced: false };
  if (step.replaces === undefined) return [comes];
  return [comes, { action: 'removeOwner', member: step.replaces, isReplaced: true }];
}

function earliestOf(step: FaultStep): number {
  if ('at' in step) return step.at;
  return 'every' in step ? step.first : 0;
}

function latestOf(step: FaultStep): number {
  if ('at' in step) return step.at;
  return 'every' in step ? step.last : Infinity;
}

function describeRejection({ action, member }: OwnerChange, isAlways: boolean): string {
  const [is, undoes] =
    action === 'addOwner' ? ['is already an owner', 'removes'] : ['is not an owner', 'adds'];
  const why = isAlways ? `no step ${undoes} it` : `the step that ${undoes} it comes later`;
  return `${nodeName(member)} ${is}, and ${why}`;
}
