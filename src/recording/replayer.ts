/** Runs a node again on its recorded inputs, and compares each host call with the recorded one. */

import { ClusterNode } from '../node/cluster/cluster-node';
import type { TimerKind } from '../host/host';
import { withLeakGuard } from '../simulation/leak-guard';
import type { CallError } from './format/blocks';
import { buildHost } from './host-members';
import { toCallError } from './recorder';
import type { HostCall, Recording, Step, StepReader } from './recording';
import { findDifference } from './value-difference';

/** A point in a recording: just before a step's input, or just before one of its host calls. */
export interface Position {
  readonly step: number;
  /** The index of the host call, or -1 for the input. */
  readonly call: number;
}

/** What a node did next: it called the host, threw an error, or finished the step. */
export type Action = Pick<HostCall, 'name' | 'args'> | { readonly error: string | undefined };

export interface Difference {
  readonly position: Position;
  readonly input: Step['input'];
  readonly recorded: Action;
  readonly replayed: Action;
}

const NOT_RECORDED = new Error('the rest of the state needs data that is only on the disk');

export class Replayer {
  /** The first difference, which ends the replay. */
  difference: Difference | undefined;
  readonly reader: StepReader;
  /** The numbers of inputs and of host calls that matched so far. */
  readonly counts = { inputs: 0, calls: 0 };
  /** The last step that was replayed. */
  step: Step | undefined;
  private node: ClusterNode | undefined;
  private firstMicros = 0;
  private nextCall = 0;
  private isInspecting = false;
  /** Nodes compare timer kinds by identity, so each decoded kind is mapped back to the original. */
  private readonly timerKinds = new Map<string, TimerKind>();
  private breakpoint: { readonly call: number; readonly visit: () => void } | undefined;

  /** @param onStep called with each step before it is replayed */
  constructor(
    private readonly recording: Recording,
    private readonly onStep?: (step: Step) => void,
  ) {
    this.reader = recording.steps();
  }

  /**
   * Replays up to `steps` steps. Returns true once the recording has ended or a difference was
   * found. A node that uses the real clock or real randomness throws, which is a difference.
   */
  advance(steps: number): boolean {
    return withLeakGuard(() => {
      for (let i = 0; i < steps; i++) if (!this.replayStep()) return true;
      return false;
    });
  }

  /**
   * Replays the next step, and calls `visit` just before the given host call or its input (-1).
   * Returns false if the replay differs before that point.
   */
  visitNextStep(call: number, visit: () => void): boolean {
    this.breakpoint = { call, visit };
    this.replayStep();
    return (this.breakpoint as object | undefined) === undefined;
  }

  /** The recorded time from the first step to the last one that was replayed. */
  get elapsedMicros(): number {
    return (this.step?.micros ?? 0) - this.firstMicros;
  }

  /** Returns the node's state as plain data. */
  inspect(): unknown {
    const active = this.node?.active;
    if (active === undefined) return { status: 'starting' };
    const status = active.status();
    this.isInspecting = true;
    try {
      return { status, ...(active.node.inspect() as object) };
    } catch (error) {
      if (error !== NOT_RECORDED) throw error;
      return { status, omitted: NOT_RECORDED.message };
    } finally {
      this.isInspecting = false;
    }
  }

  private replayStep(): boolean {
    const step = this.difference === undefined ? this.reader.next() : undefined;
    if (step === undefined) return false;
    this.onStep?.(step);
    this.step = step;
    this.nextCall = 0;
    let error;
    try {
      this.visitAt(-1);
      this.handle(step);
    } catch (thrown) {
      error = toCallError(thrown).message;
    }
    this.visitAt(this.nextCall);
    if (this.nextCall < step.calls.length || error !== step.error) this.differ({ error });
    if (this.difference !== undefined) return false;
    this.counts.inputs++;
    this.counts.calls += step.calls.length;
    return true;
  }

  private handle({ input }: Step): void {
    if (input === undefined) this.node = this.createNode();
    else if (input.kind !== 'timer') this.node!.handle(input);
    else this.node!.handle({ ...input, timer: this.timerKinds.get(input.timer.name)! });
  }

  private createNode(): ClusterNode {
    this.firstMicros = this.step!.micros;
    const { calls, constants, options } = this.recording.header;
    const host = buildHost(calls, constants, {
      call:
        (name) =>
        (...args) =>
          this.onCall(name, args),
      monotonicNow: () => Math.floor(this.step!.micros / 1000),
      wallNow: () => this.step!.wall,
    });
    return new ClusterNode(host, options);
  }

  private onCall(name: string, args: readonly unknown[]): unknown {
    if (this.isInspecting) throw NOT_RECORDED;
    this.visitAt(this.nextCall);
    const recorded = this.step!.calls[this.nextCall];
    if (recorded?.name !== name || findDifference(recorded.args, args) !== undefined) {
      this.differ({ name, args });
      throw new Error('the replay differs from the recording');
    }
    this.nextCall++;
    if (name === 'setTimer') {
      const kind = args[1] as TimerKind;
      this.timerKinds.set(kind.name, kind);
    }
    if (!recorded.hasThrown) return recorded.result;
    throw Object.assign(new Error(), recorded.result as CallError);
  }

  private visitAt(call: number): void {
    const { breakpoint } = this;
    if (breakpoint?.call !== call) return;
    this.breakpoint = undefined;
    breakpoint.visit();
  }

  private differ(replayed: Action): void {
    const { index, input, calls, error } = this.step!;
    const position = { step: index, call: this.nextCall };
    this.difference ??= { position, input, recorded: calls[this.nextCall] ?? { error }, replayed };
  }
}
