/**
 * Tracks which node is running and which event it is handling. That event is recorded as the cause
 * of every event that the node emits.
 */

import { InputError } from '../common/input-error';
import { mapStackOf } from '../common/source-maps';
import type { Address } from '../host/base/address';
import type { EventLog } from '../host/base/events';
import type { MutationDetector } from './mutation-detector';
import type { Unsynced } from './file-system';

/** Wraps an exception thrown by a node's reactor or a plug-in, which is available as `cause`. */
export class ReactorError extends Error {
  /** Callers of the library recognize the error by this name. */
  override readonly name = 'ProgramError';

  static wrap(error: unknown, where: string): ReactorError {
    mapStackOf(error);
    const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const wrapped = new ReactorError(`${where}: ${what}`, { cause: error });
    // Test runners show the source line of the first frame, and group errors by their frames.
    const frames = error instanceof Error && /\n +at .*/s.exec(error.stack ?? '');
    if (frames) wrapped.stack = String(wrapped) + frames[0];
    return wrapped;
  }
}

/** Stops a run because a user's program did something that cannot be simulated. */
export class UnsupportedError extends InputError {}

/** Thrown by `Host.abort` to unwind the reactor's stack. */
export class Aborted extends Error {
  override readonly name = 'Aborted';

  /** @param unsynced makes the crash a power failure */
  constructor(readonly unsynced?: Unsynced) {
    super();
  }
}

export class ExecutionContext {
  afterHandler: ((event: number, node: Address) => void) | undefined;
  /** The node whose handler is running, or 0 if there is none. */
  node: Address = 0;

  /**
   * @param sent detects messages that are modified after being sent; undefined if that check is off
   * @param takeDown stops a node that has aborted
   */
  constructor(
    private readonly log: EventLog,
    private readonly sent: MutationDetector | undefined,
    private readonly takeDown: (node: Address, unsynced?: Unsynced) => void,
  ) {}

  enter(node: Address, event: number): void {
    this.log.cause = event;
    this.node = node;
  }

  exit(cause = 0): void {
    this.afterHandler?.(this.log.cause, this.node);
    this.sent?.release();
    this.log.cause = cause;
    this.node = 0;
  }

  /** Runs `act` as a handler of `node`, for calls that do not come from the event queue. */
  run(node: Address, event: number, act: () => void): void {
    const before = this.log.cause;
    this.enter(node, event);
    try {
      act();
    } catch (error) {
      this.endIfAborted(error);
    }
    this.exit(before);
  }

  /** Stops the running node if it aborted, and rethrows any other error. */
  endIfAborted(error: unknown): void {
    if (!(error instanceof Aborted)) throw this.wrapError(error);
    this.takeDown(this.node, error.unsynced);
  }

  /** Adds the running node and its current event to an error. */
  wrapError(error: unknown): unknown {
    if (this.node === 0 || error instanceof UnsupportedError) return error;
    const where = `node n${this.node}, tick ${this.log.time}, event ${this.log.cause}`;
    this.log.cause = 0;
    this.node = 0;
    return ReactorError.wrap(error, where);
  }
}
