/**
 * Evaluates procedures on one node. A procedure blocks the node, so procedures get at most half of its
 * time, and heartbeats and other commands are handled in between.
 *
 * Once that share is used up, procedures wait for a later round. Meanwhile, the coordinator tells
 * the nodes that forwarded them to keep waiting, so that they do not fail over to another replica.
 */

import type { AppliedChange } from '../../data/apply-change';
import type { Entry } from '../../../host/procedure';
import type { ChangeResult } from '../../data/change';
import { VALUE_BYTES_MAX } from '../../data/record';
import { byteLength } from '../../../host/base/value-encoding';
import type { Host } from '../../../host/host';
import type { Command } from '../command';

const MICROS_PER_TICK = 1_000;
/** How far procedures may run ahead of their share of the time. */
const BURST_TICKS = 100;

type ProcedureCommand = Pick<Command, 'key' | 'change'>;

export interface ProcedureEffect extends AppliedChange {
  /** Whether the procedure wrote the key or called TIME, so that only a round can complete it. */
  readonly needsRound: boolean;
}

export class ProcedureRunner {
  /** When the procedures so far will have had exactly their share, on the monotonic clock. */
  private evenAtMicros = -Infinity;
  /** The end of the latest period in which procedures had to wait. */
  private resumesAt = -Infinity;
  /** The results of procedures that exceeded a limit, so that a repeated round does not rerun them. */
  private readonly stopped = new WeakMap<ProcedureCommand, ChangeResult>();

  constructor(private readonly host: Pick<Host, 'monotonicNow' | 'runProgram'>) {}

  /** How long the next procedure must wait. If it is negative, none has had to wait for that long. */
  get waitTicks(): number {
    return this.resumesAt - this.host.monotonicNow();
  }

  /** Returns undefined if the procedure must wait. Its status is `applied` only if it wrote the key. */
  run(
    command: ProcedureCommand,
    entry: Entry | undefined,
    now: number,
    time?: number,
  ): ProcedureEffect | undefined {
    const known = this.stopped.get(command);
    if (known !== undefined) return { entry, result: known, needsRound: false };
    if (this.waitTicks > 0) return undefined;
    const startedAt = this.host.monotonicNow() * MICROS_PER_TICK;
    const output = this.host.runProgram!({
      program: command.change.operand,
      key: command.key,
      entry: entry && { value: entry.value, expiresAt: entry.expiresAt },
      now,
      time,
    });
    this.evenAtMicros = Math.max(this.evenAtMicros, startedAt) + 2 * output.micros;
    const resumesAt = Math.floor(this.evenAtMicros / MICROS_PER_TICK) - BURST_TICKS;
    if (resumesAt * MICROS_PER_TICK > startedAt) this.resumesAt = resumesAt;
    const fits = byteLength(output.reply) <= VALUE_BYTES_MAX;
    const status = !fits ? 'too large' : output.status === 'written' ? 'applied' : 'unmet';
    const previous = fits ? output.reply : '';
    const result: ChangeResult = { status, existed: entry !== undefined, previous, number: '' };
    if (output.status === 'stopped') this.stopped.set(command, result);
    const needsRound = status === 'applied' || output.hasReadTime === true;
    return { entry: status === 'applied' ? output.entry : entry, result, needsRound };
  }
}
