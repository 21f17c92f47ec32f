/** Lets the simulator run its own code as part of a simulated process. */

import type { Host, TimerId, TimerKind } from '../../host/host';

/** A timer that carries its handler. A reactor calls `fire` instead of passing the timer on. */
export interface ActionTimer extends TimerKind {
  fire(): void;
}

/**
 * Runs an action on a machine after a delay. Like any timer, it waits while the machine is paused,
 * and is discarded if the machine restarts.
 */
export function runOn(host: Host, delay: number, name: string, fire: () => void): TimerId {
  const timer: ActionTimer = { name, layer: 'store', fire };
  return host.setTimer(delay, timer);
}
