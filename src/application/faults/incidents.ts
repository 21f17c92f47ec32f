/** Applies the faults that need the production preset: backups, restores, clones and address changes. */

import { isOwner } from '../../hash-table/ring/consensus/ring-state';
import type { Address } from '../../host/base/address';
import type { FaultEffect } from '../../host/base/events';
import type { Target } from '../../scenario/model/fault-plan';
import type { ActionWith } from '../../scenario/model/fault-traits';
import type { Kernel } from '../../simulation/kernel';
import type { Deployment } from '../simulated-server/deployment';

/** How often the operator reads the log of a node outside the ring. */
const OPERATOR_TICKS = 1000;

export interface IncidentContext {
  readonly kernel: Kernel;
  readonly deployment: Deployment;
  readonly nodesOf: (target: Target) => Address[];
  readonly crash: (node: Address) => void;
}

/**
 * Applies a backup, restore, clone or address change. Returns the action with its target replaced
 * by the nodes that it affected.
 */
export function applyIncident(
  step: ActionWith<'admin'>,
  id: string,
  { kernel, deployment, nodesOf, crash }: IncidentContext,
): ActionWith<'admin'> {
  const change = (
    nodes: readonly Address[],
    text: string,
    apply: (node: Address) => void,
    effect?: FaultEffect,
  ) => {
    for (const node of nodes) {
      kernel.changed(node, id, text, effect);
      apply(node);
    }
    return { nodes };
  };
  const whileStopped = (nodes: readonly Address[], apply: () => Target) => {
    const running = [...new Set(nodes)].filter((node) => kernel.isUp(node));
    for (const node of running) crash(node);
    const affected = apply();
    for (const node of running) kernel.start(node);
    return affected;
  };
  const isMember = (node: Address) => deployment.server(node).directory.identity !== undefined;

  if ('backup' in step) {
    const backUp = (node: Address) => {
      const server = deployment.server(node);
      server.backup = server.directory.backup();
    };
    return {
      backup: change(nodesOf(step.backup).filter(isMember), 'backup taken', backUp, {
        fault: 'backup',
      }),
    };
  }
  if ('changeAddress' in step) {
    const nodes = nodesOf(step.changeAddress);
    // Also restart nodes that are still joining. No peer will dial them, so they need the new
    // --join addresses.
    const found = deployment.foundAfterMove(nodes);
    const isJoining = (node: Address) => !isMember(node) || !found.has(node);
    const restarted = [...nodes, ...kernel.upNodes().filter(isJoining)];
    const move = (node: Address) => deployment.server(node).port++;
    for (const node of kernel.upNodes())
      if (!restarted.includes(node)) restartIfIsolated(node, kernel, deployment);
    return { changeAddress: whileStopped(restarted, () => change(nodes, 'address changed', move)) };
  }
  const nodes = nodesOf('clone' in step ? step.clone : step.restore).filter((node) => {
    const { backup } = deployment.server(node);
    return (
      backup !== undefined &&
      (step.ifOutdated !== true || deployment.isBackupOutdated(node, backup))
    );
  });
  if ('clone' in step) {
    // A node without an identity would yield its ID to the clone and wait for an operator.
    const running = nodes.filter((node) => kernel.isUp(node) && isMember(node));
    return {
      clone: change(running, 'clone started', deployment.startClone.bind(deployment)),
      ...conditionOf(step),
    };
  }
  const restore = (node: Address) => {
    const { directory, backup } = deployment.server(node);
    directory.restore(backup!);
  };
  return {
    restore: whileStopped(nodes, () =>
      change(nodes, 'backup restored', restore, { fault: 'restore' }),
    ),
    ...conditionOf(step),
  };
}

/**
 * Returns the step's `ifOutdated` condition, so that the recorded step keeps it. Otherwise, a
 * shrunk scenario could restore a backup so recent that peers cannot detect the rollback.
 */
function conditionOf({ ifOutdated }: { readonly ifOutdated?: boolean }): {
  readonly ifOutdated?: true;
} {
  return ifOutdated === true ? { ifOutdated } : {};
}

/**
 * The peers that know a node outside the ring may fail or drop it before they reach it. The node then asks for a
 * restart with the new --join addresses, and the operator follows that advice.
 */
function restartIfIsolated(node: Address, kernel: Kernel, deployment: Deployment): void {
  const server = deployment.server(node);
  const { reactor } = server;
  const check = () => {
    // A node that is still starting has not loaded its ring, which may show an unfinished join.
    const { active } = reactor!;
    const state = active?.store.replica.recovering === false ? active.ringFacts().state : undefined;
    const hasJoined = state !== undefined && isOwner(state, node) && !state.moving.includes(node);
    if (hasJoined || server.reactor !== reactor || !kernel.isUp(node)) return;
    if (active?.ringMonitor.isIsolated !== true || kernel.isPaused(node))
      kernel.at(kernel.now + OPERATOR_TICKS, 'faults', check);
    else {
      kernel.crash(node);
      kernel.start(node);
    }
  };
  check();
}
