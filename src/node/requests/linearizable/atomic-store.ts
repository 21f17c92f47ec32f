/**
 * Linearizable operations on single keys. Connects the three roles of a node: it routes its
 * clients' commands, coordinates the commands that are routed to it, and is an acceptor for the
 * keys that it replicates.
 */

import type { Address } from '../../base/address';
import { DelayedActions } from '../../host/delayed-actions';
import type { TimerKind } from '../../host/host';
import type { Message } from '../../base/message';
import { isSameVersion } from '../../data/record';
import { Acceptor } from './acceptor';
import { Attempts, requestIdOf } from '../attempts';
import { CommandRouter } from './command-router';
import type { AtomicDependencies } from './context';
import { FastPath } from './fast-path';
import { KeyQueue, type QueueContext } from './key-queue';
import type { AcceptorReply, AtomicMessage, ChangeResponse, KeyCommand } from './messages';
import { Operations } from './operations';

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

  constructor(dependencies: AtomicDependencies) {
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
      floorOf: (key) => this.acceptor.floorOf(key),
      heldReceiptsOf: (key) => this.acceptor.heldReceiptsOf(key),
      onIdle: (key) => this.queues.delete(key),
    };
  }

  /** Returns false if the message belongs to another component. */
  onMessage(from: Address, received: Message): boolean {
    const message = received as AtomicMessage;
    switch (message.kind) {
      case 'keyCommand':
        this.onCommand(from, message);
        return true;
      case 'keyResponse':
        this.router.onResponse(from, message);
        return true;
      case 'keyPrepare':
        if (this.context.isEnabled()) this.acceptor.onPrepare(from, message);
        return true;
      case 'keyAccept':
        this.acceptor.onAccept(from, message);
        return true;
      case 'keyLearn':
        this.acceptor.onLearn(message.receipts);
        return true;
      case 'keyPromise':
      case 'keyAccepted':
      case 'keyRefusal':
        this.onReply(from, message);
        return true;
      default:
        return false;
    }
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

  private onCommand(from: Address, command: KeyCommand): void {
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

  private onReply(from: Address, reply: AcceptorReply): void {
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
