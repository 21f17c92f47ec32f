/** Compares `ReplicaTracker`'s view of a run with what the nodes actually store. */

import type { Application } from '../../../src/application/application';
import { createApplication } from '../../../src/application/create-application';
import { ReplicaTracker } from '../../../src/analysis/state/replica-tracker';
import type { FaultStep } from '../../../src/index';
import type { Version } from '../../../src/host/stored-record';
import { ringPlan, type Scenario } from '../../../src/scenario/model/scenario';
import { allNodes } from '../../../src/host/base/address';
import { RandomRoot } from '../../../src/simulation/random';
import type { ClientsOptions } from '../../../src/scenario/sections/clients';
import type { ClusterOptions } from '../../../src/scenario/builder/cluster';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const DURATION = 400;
const LAST_STEP = 300;

interface Inspected {
  readonly store: { readonly records: Readonly<Record<string, { readonly version: Version }>> };
}

/** The version of each key on each live node, as tracked (`told`) and as actually stored. */
export interface ReplicaSnapshot {
  readonly told: Readonly<Record<string, Readonly<Record<string, Version>>>>;
  readonly stored: Readonly<Record<string, Readonly<Record<string, Version>>>>;
}

/** Yields a snapshot every `between` ticks and at the end of the run. */
export function* replicaSnapshots(
  scenario: Scenario,
  seed: string,
  between: number,
): Generator<ReplicaSnapshot> {
  const { cluster, disk, durationTicks } = scenario;
  const copies = new ReplicaTracker(3, ringPlan(cluster));
  const application = createApplication(scenario, seed, [copies]);
  for (let tick = 0; tick < durationTicks; tick += between) {
    application.advanceTo(tick);
    // A node that is still recovering from disk cannot report its records.
    if (tick - copies.lastRecoveryAt > disk.latencyTicks)
      yield heldNow(application, copies, cluster.nodes);
  }
  application.advanceTo(durationTicks);
  yield heldNow(application, copies, cluster.nodes);
}

function heldNow({ kernel }: Application, copies: ReplicaTracker, nodes: number): ReplicaSnapshot {
  const up = allNodes(nodes).filter((node) => kernel.isUp(node));
  const of = (heldBy: (node: number) => object) => {
    return Object.fromEntries(
      up.map((node) => [`n${node}`, heldBy(node)]),
    ) as ReplicaSnapshot['told'];
  };
  return {
    told: of((node) => {
      const held = [...copies.keys].map(([key, { held }]) => [key, held.get(node)] as const);
      return Object.fromEntries(held.filter(([, version]) => version !== undefined));
    }),
    stored: of((node) => {
      const { records } = (kernel.inspect(node) as Inspected).store;
      return Object.fromEntries(
        Object.entries(records).map(([key, { version }]) => [key, version]),
      );
    }),
  };
}

export const RETRYING_CLIENTS: ClientsOptions = {
  count: 4,
  loop: 'open',
  intervalTicks: 5,
  keys: { count: 6, distribution: 'zipf' },
  mix: { read: 0.2, update: 0.5, delete: 0.3 },
  timeoutTicks: 12,
  retries: 3,
  backoffTicks: 2,
  firstTick: 20,
  lastTick: LAST_STEP,
};

/**
 * A scenario with retrying clients, in which nodes other than the introducer crash, restart or are
 * wiped.
 */
export function busyScenario(seed: string, options: Partial<ClusterOptions>): Scenario {
  const draw = new RandomRoot(seed).stream('held copies');
  const nodes = 3 + draw.below(8);
  const faults = Array.from({ length: 1 + draw.below(6) }, (_, i): FaultStep => {
    const crash = { nodes: [2 + draw.below(nodes - 1)] };
    const step = { id: `step ${i}`, at: 20 + draw.below(LAST_STEP - 20), crash };
    const comes = draw.below(3);
    if (comes === 0) return step;
    return { ...step, restartAfter: 1 + draw.below(80), wipe: comes === 2 };
  });
  return clusterInTicks({
    nodes,
    store: true,
    durationTicks: DURATION,
    faults,
    workload: { announcements: [], operations: [], clients: RETRYING_CLIENTS },
    ...options,
  });
}
