/** Finds the faults of a scenario file that are never undone, which limit what a search may add. */

import { type Address, isClient } from '../node/base/address';
import type { FaultStep, Target } from '../scenario/model/fault-plan';
import { healableIds } from '../scenario/model/step-ids';
import { hasEffect, risksOf, takesDown, targetOf } from '../scenario/model/fault-traits';
import type { Scenario } from '../scenario/model/scenario';

export interface LastingFaults {
  /** Whether a node may stay down until the end of the run. */
  readonly stopsNodes: boolean;
  /** Whether all introducers may stay down, so that a node that starts later cannot join. */
  readonly stopsIntroducers: boolean;
  /** Whether a partition, a lossy link or a pause may last until the end of the run. */
  readonly separatesNodes: boolean;
}

export function lastingFaultsOf({ faults, cluster }: Scenario): LastingFaults {
  const starts = faults.filter((step) => hasEffect(step, 'up'));
  const started = starts.flatMap((step) => listed(targetOf(step)) ?? []);
  const targets = faults
    .filter((step) => takesDown(step) && !('restartAfter' in step))
    .map(targetOf);
  // A selector such as `random` may pick any node.
  const mayStopAny = targets.some((target) => listed(target) === undefined);
  const stopped = targets
    .flatMap((target) => listed(target) ?? [])
    .filter((node) => !isClient(node) && !started.includes(node));
  const stopsAll = cluster.membership.introducers.every((node) => stopped.includes(node));
  return {
    stopsNodes: mayStopAny || stopped.length > 0,
    // A production node can join through any peer that it remembers.
    stopsIntroducers: cluster.preset === undefined && (mayStopAny || stopsAll),
    separatesNodes: faults.some((step) => isNeverUndone(step, faults)),
  };
}

function listed(target: Target): readonly Address[] | undefined {
  return 'nodes' in target ? target.nodes : undefined;
}

function isNeverUndone(step: FaultStep, all: readonly FaultStep[]): boolean {
  if ('for' in step) return false;
  if (hasEffect(step, 'pause')) return !all.some((other) => hasEffect(other, 'resume'));
  if (!hasEffect(step, 'links')) return false;
  const separates =
    risksOf(step).includes('outages') || ('link' in step && step.link.hold === true);
  const names = healableIds(step.id);
  return separates && !all.some((other) => 'heal' in other && names.includes(other.heal));
}
