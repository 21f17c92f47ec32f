/** The entry point of the request path, and the only place that chooses a command's engine. */

import { type Address, isClient } from '../../host/base/address';
import { isProcedure } from '../data/procedure';
import { isAtomicOperation, type Operation } from '../messages/store-messages';
import { Attempts, requestIdOf } from './attempts';
import { type Command, deferral, type Done, failure, isExternal } from './command';
import { answerTo, commandOfOperation } from './operations';
import type { RequestContext } from './request-context';

/** A way to keep the replicas of a key consistent. */
export interface Engine {
  /**
   * Calls `done` exactly once, and never synchronously.
   * @param endsAt the command's deadline on the monotonic clock
   */
  execute(command: Command, endsAt: number, done: Done): void;
}

export interface Engines {
  /** Per-key consensus, the default. Undefined if the settings rule it out. */
  readonly linearizable: Engine | undefined;
  /** Dynamo's quorums. It can also coordinate an operation that was sent to this node. */
  readonly eventual: Engine & { coordinate(operation: Operation, requester?: Address): void };
}

const HOLD_TICKS = 50;

export class Dispatcher {
  private readonly attempts: Attempts;

  constructor(
    private readonly context: RequestContext,
    private readonly engines: Engines,
  ) {
    this.attempts = new Attempts(context.replica.retryMemory);
  }

  /** Calls `done` exactly once, and synchronously only for a repeated write or a deferral. */
  submit(command: Command, done: Done): void {
    const { host, options, replica } = this.context;
    const { operation, stamp, request, isRetry = false, waitedTicks = 0 } = command;
    const endsAt = host.monotonicNow() + options.operationTimeoutTicks - waitedTicks;
    const id = stamp === undefined ? request : requestIdOf(stamp);
    const { storedBytesMax } = command;
    const excess = replica.sizeAbove(command.key, storedBytesMax);
    if (excess !== undefined) done(deferral(excess));
    else if (id === undefined || isExternal(command)) this.execute(command, endsAt, done);
    else
      this.attempts.run(
        id,
        operation === 'read' ? 'read' : isRetry ? 'retry' : 'first',
        done,
        (ended) => {
          this.execute(command, endsAt, ended);
        },
        storedBytesMax,
      );
  }

  /**
   * Handles an operation whose sender has chosen this node as its coordinator: a simulated client, a
   * script, or a node that uses the eventual engine.
   * @param requester the recipient of the response; undefined for a script
   */
  onOperation(operation: Operation, requester?: Address): void {
    const { eventual, linearizable } = this.engines;
    const isFromNode = requester !== undefined && !isClient(requester);
    const command =
      linearizable === undefined || isFromNode ? undefined : commandOfOperation(operation);
    if (command === undefined || this.engineFor(command) === eventual)
      eventual.coordinate(operation, requester);
    else
      this.submit(command, (result) => {
        if (requester !== undefined) this.context.host.send(requester, answerTo(operation, result));
      });
  }

  /** Returns undefined if the command needs consensus, and the cluster does not offer it. */
  private engineFor(command: Command): Engine | undefined {
    const { operation, change, context } = command;
    const { eventual, linearizable } = this.engines;
    if (isProcedure(change)) return this.context.store.isAtomic ? linearizable : undefined;
    if (context !== undefined || isExternal(command)) return eventual;
    if (this.context.store.isAtomic) return linearizable;
    return operation === 'change' || isAtomicOperation(operation) ? undefined : eventual;
  }

  private execute(command: Command, endsAt: number, done: Done): void {
    const { context } = this;
    // A node that has just started first compares its clock with those of its peers.
    if (context.isCheckingClock() && context.host.monotonicNow() + HOLD_TICKS < endsAt) {
      context.after(HOLD_TICKS, this.execute.bind(this, command, endsAt, done));
      return;
    }
    const engine = this.engineFor(command);
    if (engine === undefined) {
      const reason = this.engines.linearizable === undefined ? 'not atomic' : 'upgrade pending';
      context.after(0, done.bind(undefined, failure('fail', reason)));
      return;
    }
    engine.execute(command, endsAt, (result) => {
      // Once consensus is enabled, replicas reject what was begun by the old rules.
      const hadNoEffect = result.outcome === 'fail' || command.operation === 'read';
      if (result.outcome !== 'ok' && hadNoEffect && this.engineFor(command) !== engine)
        this.execute(command, endsAt, done);
      else done(result);
    });
  }
}
