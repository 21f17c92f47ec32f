/** The `interrupt` steps that are waiting for a call. */

import type { Address } from '../../host/base/address';
import type { Interrupt } from '../../scenario/model/fault-plan';
import type { AppMachine } from '../../scenario/parts/apps';
import type { Kernel } from '../../simulation/kernel';

/** Identifies a call in events. */
export interface Call {
  readonly call: number;
  readonly command: string;
  readonly key: string;
}

export interface ArmedInterrupt {
  readonly id: string;
  readonly step: Interrupt;
  /** Tells the fault injector that the step has had an effect. */
  readonly onHit: () => void;
  /** Pauses a machine for the step's duration. */
  readonly pause: (machine: Address) => void;
}

export interface Hit extends ArmedInterrupt {
  readonly call: Call;
}

interface Waiting extends ArmedInterrupt {
  readonly lastTick: number;
  /** For a `distinct` step, the commands and source lines that it has matched. */
  readonly seen: Set<string>;
  skip: number;
}

export class Interrupts {
  private readonly waiting = new Set<Waiting>();

  constructor(private readonly kernel: Kernel) {}

  arm(armed: ArmedInterrupt): void {
    const { skip = 0, withinTicks = Infinity } = armed.step;
    this.waiting.add({ ...armed, skip, seen: new Set(), lastTick: this.kernel.now + withinTicks });
  }

  /** Counts a call against the waiting steps. Removes and returns the first one that is due. */
  take(
    { address, app, isTerminating }: AppMachine & { readonly isTerminating: boolean },
    call: Call,
    source: string,
    before: Interrupt['before'],
  ): Hit | undefined {
    let hit: Hit | undefined;
    for (const waiting of this.waiting) {
      const { apps, command = call.command, key = call.key } = waiting.step;
      if (this.kernel.now > waiting.lastTick) this.waiting.delete(waiting);
      else if (
        waiting.step.before === before &&
        // A supervisor signals once. Many programs treat a second signal as an error.
        !(isTerminating && waiting.step.interrupt === 'terminate') &&
        (apps?.includes(address) ?? app.mustFinish !== true) &&
        command.toUpperCase() === call.command.toUpperCase() &&
        key === call.key &&
        isCounted(waiting, `${call.command} ${source}`) &&
        waiting.skip-- <= 0 &&
        hit === undefined
      ) {
        this.waiting.delete(waiting);
        hit = { ...waiting, call };
      }
    }
    return hit;
  }
}

function isCounted({ step, seen }: Waiting, origin: string): boolean {
  if (step.distinct !== true) return true;
  const isNew = !seen.has(origin);
  seen.add(origin);
  return isNew;
}
