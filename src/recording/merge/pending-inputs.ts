/** Remembers which event set each of a node's timers and submitted each of its disk operations. */

import type { NodeInput } from '../../node/cluster/boundary';
import type { TimerKind } from '../../host/host';
import type { HostCall } from '../recording';

export class PendingInputs {
  private readonly diskCauses = new Map<unknown, number>();
  private readonly timers = new Map<string, { readonly id: unknown; readonly cause: number }>();
  private readonly timerNames = new Map<unknown, string>();

  onCall({ name, args, result }: HostCall, cause: number): void {
    if (name === 'disk.submit') this.diskCauses.set(result, cause);
    else if (name === 'setTimer') {
      const timer = nameOf(args[1] as TimerKind, args[2] as number | undefined);
      this.timerNames.delete(this.timers.get(timer)?.id);
      this.timers.set(timer, { id: result, cause });
      this.timerNames.set(result, timer);
    } else if (name === 'cancel') {
      this.timers.delete(this.timerNames.get(args[0]) ?? '');
      this.timerNames.delete(args[0]);
    }
  }

  /** Returns the ID of the event that caused an input, or 0 if it is not known. */
  takeCause(input: NodeInput): number {
    if (input.kind === 'disk') {
      const cause = this.diskCauses.get(input.token);
      this.diskCauses.delete(input.token);
      return cause ?? 0;
    }
    if (input.kind !== 'timer') return 0;
    const name = nameOf(input.timer, input.data);
    const timer = this.timers.get(name);
    this.timers.delete(name);
    this.timerNames.delete(timer?.id);
    return timer?.cause ?? 0;
  }
}

function nameOf({ name }: TimerKind, data = 0): string {
  return `${name} ${data}`;
}
