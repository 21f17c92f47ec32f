/** Finds the faults of a scenario file that are never undone, which limit what a search may add. */

import { type Address, isClient } from '../node/base/address';
import type { FaultStep, Target } from '../scenario/model/fault-plan';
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
  const started = faults.flatMap((step) => ('start' in step ? (listed(step.start) ?? []) : []));
  const targets = faults.flatMap((step) => {
    if ('leave' in step) return step.leave;
    if ('stop' in step && step.restartAfter === undefined) return step.stop;
    return 'crash' in step && step.restartAfter === undefined ? step.crash : [];
  });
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
  if ('pause' in step) return !all.some((other) => 'resume' in other);
  const { cut = false, hold = false, loss = 0 } = 'link' in step ? step.link : {};
  const separates = 'partition' in step || cut || hold || loss > 0;
  return separates && !all.some((other) => 'heal' in other && other.heal === step.id);
}
