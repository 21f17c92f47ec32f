/** Coordinates the commands that nodes forward to this one, with a queue for each busy key. */

import type { Audit } from '../../../host/base/audit';
import { InFlightMap } from '../../../host/base/in-flight-map';
import type { Address } from '../../../host/base/address';
import { knob } from '../../../host/knob';
import type { Version } from '../../../host/stored-record';
import { isProcedure } from '../../data/procedure';
import { isSameVersion } from '../../data/record';
import { Attempts, requestIdOf } from '../attempts';
import { deferral, type Done, failure } from '../command';
import { RESERVE_SWEEPS } from '../forwarder';
import type { RequestContext } from '../request-context';
import { Acceptor } from './acceptor';
import { FastPath } from './fast-path';
import { KeyQueue, type QueueContext } from './key-queue';
import {
  type AcceptorReply,
  isProbe,
  type KeyCancel,
  type KeyCommand,
  type KeyResponse,
} from './messages';
import { ProcedureRunner } from './procedure-runner';
import { SettleWindow } from './settle-window';
import { SilentReplicas } from './silent-replicas';
import { IdleRounds } from './watch';

/** With more replicas, a put that loses to a concurrent one may have an unknown outcome. */
const UNCONTENDED_REPLICAS_MAX = 3;
/** No client waits for the rounds that close abandoned promises, so admission cannot limit them. */
const SETTLES_PER_SWEEP = knob('consensusSettlesPerSweep', 256, 1);
const SETTLE_BYTES_MAX = knob('consensusSettleBytes', 1_048_576, 1);

export class KeyCoordinator {
  readonly acceptor: Acceptor;
  readonly fastPath: FastPath;
  readonly procedures: ProcedureRunner;
  private readonly context: QueueContext;
  private readonly queues = new InFlightMap<string, KeyQueue>();
  private readonly attempts: Attempts;
  /** The nodes that have forwarded a procedure to this one. */
  private readonly procedureSenders = new Set<Address>();
  /** The large values whose abandoned promises this node is closing, by key. */
  private readonly settling = new Map<string, { readonly size: number; readonly endsAt: number }>();
  private readonly settleWindow: SettleWindow;
  /** When a sweep last found the cluster congested. */
  private congestedAt = -Infinity;
  private isSweepScheduled = false;

  constructor(node: RequestContext) {
    const context = { ...node, scheduleSweep: this.scheduleSweep.bind(this) };
    this.acceptor = new Acceptor(context);
    const { histories } = this.acceptor;
    this.fastPath = new FastPath(context, (version) => histories.isRecent(version));
    this.attempts = new Attempts(node.replica.retryMemory);
    this.settleWindow = new SettleWindow(
      node.host,
      node.options.operationTimeoutTicks,
      (key) => this.acceptor.promises.openOf(key) !== undefined,
    );
    this.procedures = new ProcedureRunner(node.host);
    this.context = {
      ...context,
      fastPath: this.fastPath,
      rounds: new InFlightMap(),
      floorOf: (key) => this.acceptor.promises.floorOf(key),
      histories,
      procedures: this.procedures,
      idleRounds: new IdleRounds(node),
      silent: new SilentReplicas(node),
      onIdle: (key) => this.queues.delete(key),
    };
    node.store.repairs.exchange.withholds = this.withholdsCopy.bind(this);
  }

  get isBusy(): boolean {
    return this.attempts.isBusy;
  }

  get hasScriptBacklog(): boolean {
    return this.procedures.waitTicks > -this.context.sweepTicks;
  }

  /**
   * Whether this node can expect to store a put in one round trip. A wrong guess costs a round that
   * competes with the usual coordinator's, so the key must be idle and rounds must be fast.
   */
  isUncontendedPut({ type, key, stamp }: KeyCommand): boolean {
    const { context } = this;
    const { host, options, store, sweepTicks } = context;
    if (type !== 'put' || options.replicas > UNCONTENDED_REPLICAS_MAX) return false;
    if (context.ring().next !== undefined) return false;
    if (context.roundTime.ticks >= sweepTicks || this.queues.has(key)) return false;
    return (
      store.guard.replicasOf(key).includes(host.self) &&
      store.recovery.isIntact(key) &&
      this.acceptor.promises.openOf(key) === undefined &&
      stamp.timestamp - context.floorOf(key).timestamp > sweepTicks
    );
  }

  onCommand(from: Address, command: KeyCommand): void {
    const { host, clock, replica } = this.context;
    const { stamp, key, type, isRetry, storedBytesMax } = command;
    const respond: Done = ({
      outcome,
      reason,
      version,
      expiresAt,
      status,
      existed,
      previous,
      number,
      storedBytes,
    }) => {
      const hasResult = outcome === 'ok' || storedBytes !== undefined;
      const result = hasResult ? { status, existed, previous, number } : undefined;
      const response: KeyResponse = {
        kind: 'keyResponse',
        stamp,
        outcome,
        reason,
        version,
        expiresAt,
        result,
        storedBytes,
      };
      host.send(from, response);
    };
    clock.observe(stamp);
    if (isProbe(command)) {
      // A round would interrupt the coordinator that has taken this node's place.
      this.fastPath.probe(key, respond.bind(undefined, failure('unknown', 'contended')));
      return;
    }
    if (isProcedure(command.change)) this.procedureSenders.add(from);
    this.attempts.run(
      requestIdOf(stamp),
      type === 'read' ? type : isRetry ? 'retry' : 'first',
      respond,
      (done) => {
        const excess = replica.sizeAbove(key, storedBytesMax);
        if (excess !== undefined) done(deferral(excess));
        else if (this.isTooLate(command))
          this.context.after(
            command.timeoutTicks!,
            done.bind(undefined, failure('fail', 'no quorum')),
          );
        else this.queueOf(key).add(from, command, done);
      },
      storedBytesMax,
    );
  }

  onCancel({ key, stamp }: KeyCancel): void {
    this.queues.get(key)?.cancel(stamp);
  }

  onReply(from: Address, reply: AcceptorReply): void {
    const round = this.context.rounds.get(reply.ballot.counter);
    if (round !== undefined && isSameVersion(round.prepare.ballot, reply.ballot))
      round.onReply(from, reply);
  }

  /** Restarts the rounds that use the previous ring version. */
  onRing(): void {
    for (const round of this.context.rounds.values()) round.check();
  }

  audit(audit: Audit): void {
    const { options, rounds } = this.context;
    // A command can enter a round just before its deadline.
    const limitTicks = 3 * options.operationTimeoutTicks;
    this.attempts.audit(audit, limitTicks);
    for (const round of rounds.values()) audit.requireEnd(limitTicks, 'roundsEnd', round);
    if (this.isBusy || !this.acceptor.isIdle) return;
    for (const key of this.queues.keys())
      audit.requireEnd(limitTicks, 'idleKeyHasNoQueue', this.queues.get(key), { key });
  }

  /**
   * Whether a last failover leaves too little time for a round. Starting one would only interrupt the
   * first coordinator, whose response may still come in time.
   */
  private isTooLate({ key, isRetry, timeoutTicks = Infinity }: KeyCommand): boolean {
    const { host, roundTime, sweepTicks } = this.context;
    // The forwarder fails over up to one sweep before the reserve begins.
    const isLast = isRetry && timeoutTicks <= (RESERVE_SWEEPS + 1) * sweepTicks;
    // A disk that has stalled says nothing about those of the other replicas.
    if (!isLast || roundTime.isStalled) return false;
    // A recent promise belongs to a round that is still running, and that would have to end first.
    const isRunning =
      host.monotonicNow() - this.acceptor.promises.raisedAt(key) <= roundTime.diskTicks;
    return timeoutTicks < (isRunning ? 2 : 1) * roundTime.diskTicks;
  }

  private sweep(): void {
    const { acceptor, queues } = this;
    this.isSweepScheduled = false;
    for (const queue of queues.values()) queue.sweep();
    // A failover would only spread the backlog to other nodes.
    if (this.hasScriptBacklog)
      for (const node of this.procedureSenders) this.context.host.send(node, { kind: 'keyBusy' });
    acceptor.sweep(this.settler());
    if (queues.size > 0 || !acceptor.isIdle) this.scheduleSweep();
  }

  /**
   * Keeps repair from spreading the record of a round in progress. A copy has no receipts, so if this
   * node failed as the round's only acceptor, the retries of all older commands would end as unknown.
   */
  private withholdsCopy(version: Version, resume: () => void): boolean {
    const round = this.context.rounds.get(version.counter);
    if (round === undefined || !isSameVersion(round.prepare.ballot, version)) return false;
    round.withheldCopies.push(resume);
    return true;
  }

  /** Returns a function that starts rounds to close abandoned promises, within one sweep's limits. */
  private settler(): (key: string) => boolean {
    const { host, options, replica } = this.context;
    const { settling, settleWindow, queues, acceptor } = this;
    const now = host.monotonicNow();
    if (this.context.peers.isCongested()) this.congestedAt = now;
    settleWindow.onSweep(now);
    // Rounds that time out in a queue leave their promises open, so they would sustain an overload.
    // After one, their number therefore grows by only one per sweep.
    const roundsMax = Math.min(
      SETTLES_PER_SWEEP.on(host),
      (now - this.congestedAt) / this.context.sweepTicks,
    );
    let rounds = 0;
    let bytes = 0;
    for (const [key, { size, endsAt }] of settling) {
      // A round that loses to another replica's ends at once, but the value is still on its way.
      const isOpen = now < endsAt && acceptor.promises.openOf(key) !== undefined;
      if (isOpen || queues.has(key)) bytes += size;
      else settling.delete(key);
    }
    return (key) => {
      if (rounds >= roundsMax) return false;
      // A round without a reachable quorum must not take the place of those that can succeed.
      const isCounted = this.reachesQuorum(key);
      if (isCounted && !settleWindow.hasRoom(now)) return false;
      const size = replica.sizeAbove(key, SETTLE_BYTES_MAX.on(host) / SETTLES_PER_SWEEP.on(host));
      if (size !== undefined) {
        if (bytes > 0 && bytes + size > SETTLE_BYTES_MAX.on(host)) return false;
        bytes += size;
        settling.set(key, { size, endsAt: now + options.operationTimeoutTicks });
      }
      rounds++;
      if (isCounted) settleWindow.onStarted(key, now);
      this.queueOf(key).settle();
      return true;
    };
  }

  private reachesQuorum(key: string): boolean {
    const { context } = this;
    const replicas = context.store.guard.replicasOf(key);
    const reachable = replicas.filter(
      (node) => node === context.host.self || context.isReachable(node),
    );
    return 2 * reachable.length > replicas.length;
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
    this.context.after(this.context.sweepTicks, this.sweep.bind(this));
  }
}
