/**
 * Linearizable operations on single keys. Connects the three roles of a node: it routes its
 * clients' commands, coordinates the commands that are routed to it, and is an acceptor for the
 * keys that it replicates.
 */

import type { Address } from '../../base/address';
import { DelayedActions } from '../../host/delayed-actions';
import type { TimerKind } from '../../host/host';
import { isSameVersion } from '../../data/record';
import { Acceptor } from './acceptor';
import { Attempts, requestIdOf } from '../attempts';
import { CommandRouter } from '../forwarder';
import type { RequestContext } from '../request-context';
import { FastPath } from './fast-path';
import { KeyQueue, type QueueContext } from './key-queue';
import type { AcceptorReply, ChangeResponse, KeyCommand } from './messages';
import { Operations } from '../operations';

const SWEEP: TimerKind = { name: 'consensusSweep', layer: 'store' };
const DELAY: TimerKind = { name: 'consensusBackoff', layer: 'store' };
const SWEEPS_PER_TIMEOUT = 20;

export class AtomicStore {
  readonly operations: Operations;
  readonly router: CommandRouter;
  readonly acceptor: Acceptor;
  private readonly context: QueueContext;
  private readonly queues = new Map<string, KeyQueue>();
  private readonly attempts: Attempts;
  private readonly delayed: DelayedActions;
  private isSweepScheduled = false;

  constructor(dependencies: RequestContext) {
    const { host, options } = dependencies;
    this.delayed = new DelayedActions(host, DELAY);
    const context = {
      ...dependencies,
      sweepTicks: Math.ceil(options.operationTimeoutTicks / SWEEPS_PER_TIMEOUT),
      scheduleSweep: this.scheduleSweep.bind(this),
      after: this.delayed.after.bind(this.delayed),
    };
    const fastPath = new FastPath(context);
    this.acceptor = new Acceptor(context);
    this.attempts = new Attempts(options);
    this.router = new CommandRouter(context, fastPath, this.onCommand.bind(this, host.self));
    this.operations = new Operations(context, this.router);
    this.context = {
      ...context,
      fastPath,
      rounds: new Map(),
      floorOf: (key) => this.acceptor.promises.floorOf(key),
      heldReceiptsOf: (key) => this.acceptor.heldReceiptsOf(key),
      onIdle: (key) => this.queues.delete(key),
    };
  }

  /** Restarts the rounds that use the previous ring version. */
  onRing(): void {
    for (const round of [...this.context.rounds.values()]) round.check();
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, data: number): boolean {
    if (kind !== SWEEP) return this.delayed.onTimer(kind, data);
    const { router, acceptor, queues } = this;
    this.isSweepScheduled = false;
    for (const queue of [...queues.values()]) queue.sweep();
    router.sweep();
    acceptor.sweep((key) => {
      this.queueOf(key).settle();
    });
    if (queues.size > 0 || !router.isIdle || !acceptor.isIdle) this.scheduleSweep();
    return true;
  }

  onCommand(from: Address, command: KeyCommand): void {
    const { host, clock } = this.context;
    const { stamp, key, type, isRetry } = command;
    const respond = ({ outcome, reason, version, expiresAt, result }: ChangeResponse) => {
      host.send(from, { kind: 'keyResponse', stamp, outcome, reason, version, expiresAt, result });
    };
    const enqueue = (done: typeof respond) => {
      this.queueOf(key).add(command, done);
    };
    clock.observe(stamp);
    if (type === 'read') enqueue(respond);
    else this.attempts.run(requestIdOf(stamp), isRetry, respond, enqueue);
  }

  onReply(from: Address, reply: AcceptorReply): void {
    const round = this.context.rounds.get(reply.ballot.counter);
    if (round !== undefined && isSameVersion(round.prepare.ballot, reply.ballot))
      round.onReply(from, reply);
  }

  private queueOf(key: string): KeyQueue {
    const known = this.queues.get(key);
    if (known !== undefined) return known;
    const queue = new KeyQueue(this.context, key);
    this.queues.set(key, queue);
    this.scheduleSweep();
    return queue;
  }

  private scheduleSweep(): void {
    if (this.isSweepScheduled) return;
    this.isSweepScheduled = true;
    this.context.host.setTimer(this.context.sweepTicks, SWEEP);
  }
}
