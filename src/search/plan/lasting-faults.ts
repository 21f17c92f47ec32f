/** Finds the faults of a scenario file that are never undone, which limit what a search may add. */

import { type Address, isClient } from '../../host/base/address';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { healableIds } from '../../scenario/model/step-ids';
import { hasEffect, risksOf, takesDown, targetOf } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { hasPlugins, runsOnlyPlugin } from '../../scenario/model/under-test';

export interface LastingFaults {
  /** Whether a node may stay down until the end of the run. */
  readonly stopsNodes: boolean;
  /** Whether all introducers may stay down, so that a node that starts later cannot join. */
  readonly stopsIntroducers: boolean;
  /** Whether a partition, a lossy link, a pause or a slowdown may last until the end of the run. */
  readonly separatesNodes: boolean;
}

export function lastingFaultsOf({ faults, cluster }: Scenario): LastingFaults {
  const stops = faults.filter((step) => takesDown(step) && !('restartAfter' in step));
  // A selector such as `random` may pick any node.
  const mayStopAny = stops.some((step) => listed(step) === undefined);
  const stopped = stops.flatMap((step) => {
    const starts = stepsAfter(step, faults).filter((other) => hasEffect(other, 'up'));
    const started = starts.flatMap((other) => listed(other) ?? []);
    return listed(step)?.filter((node) => !isClient(node) && !started.includes(node)) ?? [];
  });
  const stopsAll = cluster.membership.introducers.every((node) => stopped.includes(node));
  return {
    stopsNodes: mayStopAny || stopped.length > 0,
    // A production node can join through any peer that it remembers.
    stopsIntroducers: cluster.preset === undefined && (mayStopAny || stopsAll),
    separatesNodes: faults.some((step) => isNeverUndone(step, faults)),
  };
}

/** Whether the scenario tests only a user's membership protocol, and itself stops a node permanently. */
export function stopsProtocolNodes(scenario: Scenario): boolean {
  const { cluster } = scenario;
  const isProtocol = hasPlugins(cluster) && !runsOnlyPlugin(cluster) && cluster.store === undefined;
  return isProtocol && lastingFaultsOf(scenario).stopsNodes;
}

function listed(step: FaultStep): readonly Address[] | undefined {
  const target = targetOf(step);
  return 'nodes' in target ? target.nodes : undefined;
}

/** Returns the steps that may run after the last repetition of a step. */
function stepsAfter(step: FaultStep, all: readonly FaultStep[]): FaultStep[] {
  const tick = lastTickOf(step) ?? -Infinity;
  const index = all.indexOf(step);
  return all.filter((other, i) => ((lastTickOf(other) ?? Infinity) - tick || i - index) > 0);
}

/** Returns undefined if an event triggers the step. */
function lastTickOf(step: FaultStep): number | undefined {
  if ('every' in step) return step.last - ((step.last - step.first) % step.every);
  return 'at' in step ? step.at : undefined;
}

function isNeverUndone(step: FaultStep, all: readonly FaultStep[]): boolean {
  if ('for' in step) return false;
  if (hasEffect(step, 'pause')) {
    const resumes = stepsAfter(step, all).filter((other) => hasEffect(other, 'resume'));
    const staysPaused = (node: Address) =>
      resumes.every((other) => listed(other)?.includes(node) === false);
    return listed(step)?.some(staysPaused) ?? resumes.length === 0;
  }
  // A node that cannot keep up with its messages looks unreachable.
  const separates =
    'slow' in step ||
    (hasEffect(step, 'links') && risksOf(step).includes('outages')) ||
    ('link' in step && step.link.hold === true);
  const names = healableIds(step.id);
  return (
    separates &&
    !stepsAfter(step, all).some((other) => 'heal' in other && names.includes(other.heal))
  );
}
