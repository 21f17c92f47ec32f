/**
 * Queues the commands for one key at its coordinator, and runs one step at a time: a quorum read, a
 * plain put (stored without a prepare), or a round of consensus. Commands that arrive meanwhile share
 * the next round. docs/internals/consensus.md defines the terms and the lemmas cited here.
 */

import type { InFlightMap } from '../../../host/base/in-flight-map';
import type { Reason } from '../../messages/store-messages';
import { isTooFarAhead } from '../../clock/hybrid-clock';
import { RESERVE_SWEEPS } from '../forwarder';
import {
  compareTimes,
  laterVersion,
  covers,
  isSameVersion,
  NO_VERSION,
  tombstone,
  versionAt,
} from '../../data/record';
import type { Version } from '../../../host/stored-record';
import { isProcedure } from '../../data/procedure';
import { recordBytes } from '../../data/record-size';
import { nextBallot } from './ballot';
import { applyBatch, type BatchOutput } from './batch';
import type { AtomicContext } from './context';
import { type FastPath, needsRound } from './fast-path';
import type { AtomicMessage } from './messages';
import { type Result, failure, type Done, withUncertainty } from '../command';
import type { KeyCommand, Prepare } from './messages';
import { type Head, type KeyHistories, RETRY_WINDOW_TIMEOUTS } from './key-histories';
import { KeyState, type ReceivedPromise, REPLICAS_NEEDING_ALL_WITNESSES } from './key-state';
import { lineageToSend } from './receipts';
import type { ProcedureRunner } from './procedure-runner';
import { Round } from './round';
import type { SilentReplicas } from './silent-replicas';
import { type IdleRounds, purgeHorizon } from './watch';
import type { Address } from '../../../host/base/address';
import { recordEvent } from '../../../host/base/events';
import { knob } from '../../../host/knob';

export interface QueueContext extends AtomicContext {
  readonly fastPath: FastPath;
  /** The rounds in progress on this node, by the counter of their ballots. */
  readonly rounds: InFlightMap<number, Round>;
  readonly histories: KeyHistories;
  readonly procedures: ProcedureRunner;
  readonly idleRounds: IdleRounds;
  readonly silent: SilentReplicas;
  /** The highest version of the key that the local replica has promised or stored. */
  floorOf(key: string): Version;
  /** Called when a key's queue has nothing left to do or to remember. */
  onIdle(key: string): void;
}

interface Queued {
  readonly command: KeyCommand;
  readonly done: Done;
  /** The deadline on the monotonic clock. */
  readonly endsAt: number;
  /** Whether this coordinator has sent replicas a record that includes the command's effect. */
  isProposed: boolean;
}

const BATCH_MAX = knob('consensusBatchCommands', 1_024, 1, 'causesErrors');
/** The number of sweeps after which waiting commands overtake an unanswered read or put. */
const FAST_PATH_SWEEPS = 2;
/**
 * A node with a backlog of scripts rejects them this many sweeps before their deadline. With three
 * replicas, that precedes a failover, which would spread the backlog and make the outcome unknown.
 */
const SHED_SWEEPS = RESERVE_SWEEPS + 2;
const BACKOFF_DOUBLINGS_MAX = 4;
const LOSSES_BEFORE_HEAD_START = 4;
/** How often per round time a coordinator checks whether a competing round has finished. */
const POLLS_PER_ROUND = 16;

export class KeyQueue {
  private waiting: Queued[] = [];
  /** The step in progress: a round, a delay, or a read or plain put with its commands and age. */
  private step: Round | 'backoff' | { readonly batch: Queued[]; sweeps: number } | undefined;
  /** The commands of a round in its prepare phase, which can still be canceled or time out. */
  private preparing: Queued[] | undefined;
  /** Whether the replicas may disagree or hold an open promise, which only a round resolves. */
  private needsRound = false;
  /** The highest version for which a replica rejected a ballot. The next ballot must exceed it. */
  private conflict = NO_VERSION;
  /** The record that the last failed step saw. The next round may build on it (Adoption lemma). */
  private found = NO_VERSION;
  private failures = 0;
  /**
   * The replicas for whose evidence a round has waited in vain since the last chosen one. Competing
   * coordinators that all kept waiting for them would interrupt each other's rounds forever.
   */
  private awaitedInVain: readonly Address[] = [];
  private lastChosen = NO_VERSION;
  private readonly senders = new Set<Address>();
  /** When this node last sent the replicas a new request: a prepare, an accept, a read or a put. */
  private askedAt = 0;
  /** How long the last round took to lose, which shows how slow this key's quorum is. */
  private lostRoundTicks = 0;

  constructor(
    private readonly context: QueueContext,
    private readonly key: string,
  ) {}

  add(from: Address, command: KeyCommand, done: Done): void {
    this.senders.add(from);
    const endsAt = this.now + (command.timeoutTicks ?? this.context.options.operationTimeoutTicks);
    this.waiting.push({ command, done, endsAt, isProposed: false });
    this.advance();
  }

  /** A retry is dropped even after a proposal, because another coordinator may have answered it. */
  cancel(stamp: Version): void {
    this.giveUp(
      ({ command, isProposed }) =>
        (!isProposed || command.isRetry) && isSameVersion(command.stamp, stamp),
    );
  }

  /** Runs a round even without commands, which closes the promises of an abandoned round. */
  settle(): void {
    this.needsRound = true;
    this.advance();
  }

  sweep(): void {
    const { step, now } = this;
    const { procedures, sweepTicks } = this.context;
    if (procedures.waitTicks > -sweepTicks) {
      const soon = now + SHED_SWEEPS * sweepTicks;
      this.giveUp(
        ({ command, endsAt }) => isProcedure(command.change) && endsAt <= soon,
        'overloaded',
      );
    }
    this.giveUp(({ endsAt }) => endsAt <= now);
    this.reportBusy();
    if (step instanceof Round) step.check();
    else if (typeof step === 'object') {
      const { roundTime } = this.context;
      const isSlow = ++step.sweeps > FAST_PATH_SWEEPS + roundTime.boundedTicks / sweepTicks;
      if (isSlow && this.waiting.length > 0) this.fallBack(step.batch);
    } else this.advance();
  }

  /**
   * While rounds are slow, asks the forwarding nodes to keep waiting. A node whose own disk is fast
   * cannot see the slow ones, and would fail over to a competing coordinator. The message names the key,
   * so that it does not hide the loss of a response for another one.
   */
  private reportBusy(): void {
    const { context } = this;
    const { boundedTicks } = context.roundTime;
    if (boundedTicks < 2 * context.sweepTicks) return;
    // A phase that outlasts a whole round is not slow but stalled.
    if (this.step !== 'backoff' && this.now - this.askedAt > boundedTicks) return;
    // A message for each key would only lengthen the queues.
    if (context.peers.isCongested()) return;
    const busy: AtomicMessage = { kind: 'keyBusy', key: this.key };
    for (const node of this.senders) if (node !== context.host.self) context.host.send(node, busy);
  }

  /** Fails the matching commands, except those of a step that has already sent them to replicas. */
  private giveUp(matches: (queued: Queued) => boolean, reason: Reason = 'no quorum'): void {
    const others = (commands: readonly Queued[]) => {
      for (const queued of commands) if (matches(queued)) this.fail(queued, reason);
      return commands.filter((queued) => !matches(queued));
    };
    this.waiting = others(this.waiting);
    this.preparing?.push(...others(this.preparing.splice(0)));
  }

  private get now(): number {
    return this.context.host.monotonicNow();
  }

  private advance(): void {
    const { waiting, context, key } = this;
    if (this.step !== undefined) return;
    const first = waiting[0]?.command;
    if (this.needsRound) this.beginRoundInTurn();
    else if (first === undefined) context.onIdle(key);
    else if (waiting.every(({ command }) => command.type === 'read'))
      context.fastPath.read(key, this.beginFastStep());
    else if (waiting.length === 1 && this.isPlainPut(first)) this.putWithoutRound(first);
    else if (
      waiting.every(({ command }) => isProcedure(command.change)) &&
      context.procedures.waitTicks > 0
    )
      this.backOff(Math.max(0, context.procedures.waitTicks));
    else this.beginRoundInTurn();
  }

  /**
   * Whether a command may be stored without a prepare. If that fails, a retry counts the put's
   * witnesses to decide whether it took effect (Witness lemma). The count assumes a fixed set of
   * replicas, of which the coordinator is one and had neither stored nor promised a newer version.
   */
  private isPlainPut({ type, stamp, isRetry }: KeyCommand): boolean {
    const { context, key } = this;
    if (type === 'change' || isRetry || context.ring().next !== undefined) return false;
    const { replicas } = this;
    if (!context.store.recovery.isIntact(key) || !replicas.includes(context.host.self))
      return false;
    const isSilent = (node: Address) => node !== context.host.self && !context.isReachable(node);
    if (replicas.length >= REPLICAS_NEEDING_ALL_WITNESSES && replicas.some(isSilent)) return false;
    // Once such a put had been sent, no evidence could show that it may get a new stamp.
    if (!covers(stamp, context.histories.purgedUpTo(key))) return false;
    return covers(stamp, context.floorOf(key)) && covers(stamp, this.oldestStamp);
  }

  private putWithoutRound(command: KeyCommand): void {
    const { context, key } = this;
    const confirm = context.histories.beginPut(key, command.stamp);
    const done = this.beginFastStep();
    context.fastPath.put(command, (result) => {
      if (result.outcome !== 'ok') done(result);
      // The local replica may have told a newer round that it is no witness, and that round may
      // apply the put again. Acknowledging the put at its stamp would then break the Once lemma.
      else if (!covers(command.stamp, context.floorOf(key))) done(failure('unknown', 'contended'));
      else {
        confirm();
        done(result);
      }
    });
  }

  private get replicas(): Address[] {
    const { context, key } = this;
    return context
      .ring()
      .preferenceList(key, context.options.replicas)
      .map(({ address }) => address);
  }

  /** Older commands are rejected, which limits how late an unanswered write can take effect. */
  private get oldestStamp(): Version {
    const { operationTimeoutTicks, maxClockOffsetTicks = Infinity } = this.context.options;
    const ticks = RETRY_WINDOW_TIMEOUTS * operationTimeoutTicks + 2 * maxClockOffsetTicks;
    return versionAt({ timestamp: Math.max(0, this.context.clock.wall.now() - ticks) }, 0, 0);
  }

  /** Moves the waiting commands into a read or plain put, and returns the handler of its result. */
  private beginFastStep(): Done {
    const step = { batch: this.waiting, sweeps: 0 };
    this.step = step;
    this.askedAt = this.now;
    this.waiting = [];
    return (response) => {
      if (this.step !== step) return;
      if (needsRound(response.reason)) {
        this.found = response.version;
        this.fallBack(step.batch, response.outcome !== 'fail');
        return;
      }
      for (const queued of step.batch) this.respond(queued, response);
      this.endStep([]);
    };
  }

  /** Requeues the commands of a failed step for a round. */
  private fallBack(batch: Queued[], mayBeStored = true): void {
    for (const queued of batch) queued.isProposed ||= mayBeStored;
    this.needsRound = true;
    this.endStep(batch);
  }

  private endStep(unanswered: readonly Queued[]): void {
    if (unanswered.length > 0) this.waiting = [...unanswered, ...this.waiting];
    this.step = undefined;
    this.advance();
  }

  /**
   * If this replica has just promised another coordinator, lets that round send its accept first.
   * With slow disks, two coordinators would otherwise keep interrupting each other.
   */
  private beginRoundInTurn(): void {
    const { context, key } = this;
    const other = context.store.promises!.openOf(key);
    const { roundTime } = context;
    const ticks =
      other === undefined ? 0 : roundTime.turnTicks(context.roundTripTicks(), this.lostRoundTicks);
    // An older promise belongs to a round that has stalled, although its prepare may still be resent.
    const endsAt = context.store.promises!.raisedAt(key) + ticks;
    const poll = () => {
      const isOpen =
        other !== undefined && !covers(context.replica.stateOf(key)?.version ?? NO_VERSION, other);
      if (!isOpen || other.storageId === context.host.storageId || this.now >= endsAt)
        this.beginRound();
      else {
        this.step = 'backoff';
        context.after(Math.ceil(ticks / POLLS_PER_ROUND), poll);
      }
    };
    poll();
  }

  private beginRound(): void {
    const { context } = this;
    const batch = this.waiting
      .splice(0, BATCH_MAX.on(context.host))
      .filter((queued) => this.checkStamp(queued));
    if (!context.clock.wall.isKnown()) {
      this.abandon(batch, 'clock skew');
      return;
    }
    const held = context.histories.headOf(this.key);
    const prepare = this.prepareFor(
      batch.map(({ command }) => command),
      held,
    );
    const { key, ballot } = prepare;
    const own = context.replica.stateOf(key)?.version ?? NO_VERSION;
    const seen = [own, this.found, ...batch.map(({ command }) => command.stamp)];
    let output: BatchOutput | undefined;
    let wait: { readonly promises: number; readonly nodes: readonly Address[] } | undefined;
    const round: Round = new Round(context, prepare, {
      propose: (promises, expected) => {
        const { lastChosen, replicas } = this;
        const { quorum } = round;
        const isRecent = (version: Version) => context.histories.isRecent(version);
        const state = new KeyState({ promises, quorum, replicas, held, lastChosen, isRecent });
        if (!state.mayBuildOnRecord(seen)) {
          this.found = state.record!.version;
          return 'contended';
        }
        output = this.execute(prepare, batch, promises, state);
        // Prefer waiting to an unknown outcome: another replica may remember what this quorum
        // forgot.
        if (wait?.promises === promises.length) {
          this.awaitedInVain = [...this.awaitedInVain, ...wait.nodes];
          context.silent.onAwaitedInVain(wait.nodes);
        }
        const { lacksEvidence } = output;
        if (lacksEvidence || state.losesEvidence) {
          const nodes = expected
            .filter((node) => !this.awaitedInVain.includes(node))
            .filter(
              (node) => lacksEvidence || context.silent.isWorthAwaiting(node, state.lineage.since),
            );
          if (nodes.length > 0) {
            wait = { promises: promises.length, nodes };
            return undefined;
          }
        }
        this.preparing = undefined;
        this.askedAt = this.now;
        const { base, changes, effects, responses, record, receipts } = output;
        for (const [i, response] of responses.entries())
          batch[i]!.isProposed ||= response?.outcome === 'ok';
        if (changes === 0) context.idleRounds.add(key, base, ballot);
        recordEvent(this.context.host, { kind: 'proposed', key, ballot, base, changes, effects });
        return {
          record,
          receipts: { since: base, list: receipts },
          lineage: lineageToSend(state.lineage, context.host),
        };
      },
      ended: (reason, conflict) => {
        this.preparing = undefined;
        this.lostRoundTicks = reason === 'stale' ? round.quorumTicks : 0;
        // Evidence that comes this late lets a competitor interrupt every round.
        if (reason === 'stale' && round.evidenceTicks > context.sweepTicks)
          this.awaitedInVain = [...this.awaitedInVain, ...wait!.nodes];
        context.rounds.delete(ballot.counter);
        recordEvent(this.context.host, { kind: 'roundEnded', key, ballot, reason });
        for (const resume of round.withheldCopies) resume();
        if (reason === '') this.onChosen(round, batch, output!);
        else if (reason === 'contended') this.fallBack(batch, false);
        else if (reason === 'stale' || reason === 'wrong epoch')
          this.retry(batch, ballot, conflict);
        else this.abandon(batch, reason);
      },
    });
    this.step = round;
    this.askedAt = this.now;
    this.preparing = batch;
    context.rounds.set(ballot.counter, round);
    round.start();
  }

  /** Fails a write whose stamp would make the replicas reject the ballot of the whole batch. */
  private checkStamp(queued: Queued): boolean {
    const { context, key } = this;
    const { type, stamp } = queued.command;
    const floor = tombstone(laterVersion(this.conflict, context.floorOf(key)));
    if (type === 'read' || !context.replica.isTooFarAhead(stamp, floor)) return true;
    this.fail(queued, 'clock ahead');
    return false;
  }

  private prepareFor(commands: readonly KeyCommand[], held: Head | undefined): Prepare {
    const { context, key } = this;
    const writes = commands.filter(({ type }) => type !== 'read');
    const floor = laterVersion(this.conflict, context.floorOf(key));
    const above = writes.reduce((latest, { stamp }) => laterVersion(latest, stamp), floor);
    const ballot = nextBallot(context.clock, context.host.random, this.withHeadStart(above));
    const growth = writes.reduce(
      (most, { change }) => Math.max(most, recordBytes(key, { value: change.operand })),
      0,
    );
    const ids = writes.map(({ id }) => id).filter((id) => id !== '');
    return {
      kind: 'keyPrepare',
      key,
      ring: context.ring().requestTag,
      ballot,
      growth,
      ids,
      held: { ballot: held?.ballot ?? NO_VERSION, since: NO_VERSION },
      inquiry: {
        now: Math.max(0, context.clock.wall.now()),
        needsToken: writes.some(({ change }) => change.returns === 'token'),
        writes: writes.map(({ stamp, id }) => ({ stamp, id })),
      },
    };
  }

  /**
   * The round that begins last has the highest ballot, so a coordinator whose prepares are slow to
   * arrive could lose forever. After several losses, it also outbids the rounds that begin meanwhile.
   */
  private withHeadStart(above: Version): Version {
    if (this.failures < LOSSES_BEFORE_HEAD_START) return above;
    const { clock, options, roundTime } = this.context;
    const { maxClockOffsetTicks = Infinity } = options;
    const ticks = Math.min(roundTime.boundedTicks, Math.floor(maxClockOffsetTicks / 8));
    const timestamp = Math.max(above.timestamp, clock.wall.now()) + ticks;
    return laterVersion(above, versionAt({ timestamp }, 0, 0));
  }

  private execute(
    { ballot, ids }: Prepare,
    batch: readonly Queued[],
    promises: readonly ReceivedPromise[],
    state: KeyState,
  ): BatchOutput {
    const { clock, options, procedures, idleRounds } = this.context;
    const now = clock.wall.now();
    // Scripts get the ballot's time, which never decreases for a key. If it is further ahead than
    // clocks can differ, it stems from clocks that were since corrected, so use the local time.
    const isPlausible = ballot.timestamp - now <= 2 * (options.maxClockOffsetTicks ?? Infinity);
    const input = {
      ballot,
      commands: batch.map(({ command }) => command),
      retries: batch.map(({ command, isProposed }) => command.isRetry || isProposed),
      ids,
      promises: promises.map(({ promise }) => promise),
      state,
      now,
      time: isPlausible ? ballot.timestamp : now,
      horizon: versionAt({ timestamp: purgeHorizon(this.context, this.key, now) }, 0, 0),
      oldestStamp: this.oldestStamp,
      procedures,
      unchangedSince: idleRounds.since(this.key, state.record?.version ?? NO_VERSION),
    };
    return applyBatch(input, this.context.host);
  }

  private onChosen({ prepare, quorum }: Round, batch: Queued[], output: BatchOutput): void {
    const { host } = this.context;
    const receipts = output.receipts.filter(({ id }) => id !== '');
    const learn: AtomicMessage = { kind: 'keyLearn', receipts };
    if (receipts.length > 0) for (const { address } of quorum.targets) host.send(address, learn);
    for (const [i, response] of output.responses.entries())
      if (response !== undefined) this.respond(batch[i]!, response);
    this.lastChosen = prepare.ballot;
    this.needsRound = false;
    this.failures = 0;
    this.awaitedInVain = [];
    this.endStep(batch.filter((_, i) => output.responses[i] === undefined));
  }

  /** Starts another round after a random delay, so that one of two competing coordinators wins. */
  private retry(batch: readonly Queued[], ballot: Version, conflict: Version): void {
    const { context } = this;
    // A competing round closes the open promises, but a purge mark does not.
    const isNewMark =
      conflict.storageId === NO_VERSION.storageId && !covers(this.conflict, conflict);
    // Ballots with equal times reject each other, so the competing round may have failed too. Only the
    // higher one tries again, so that they cannot tie once more.
    const winsTie = compareTimes(ballot, conflict) === 0 && covers(ballot, conflict);
    // The other round may have ended long ago, and the clock would take long to overtake its ballot.
    const isInFuture =
      this.failures === 0 && isTooFarAhead(conflict, context.options, context.clock.wall.now());
    this.conflict = laterVersion(this.conflict, conflict);
    this.waiting = [...batch, ...this.waiting];
    this.needsRound = this.waiting.length > 0 || isNewMark || winsTie || isInFuture;
    const doublings = Math.min(this.failures++, BACKOFF_DOUBLINGS_MAX);
    const growing = Math.ceil(context.sweepTicks / (1 << (BACKOFF_DOUBLINGS_MAX - doublings)));
    // A coordinator that is not a replica cannot see a competing round end, so it waits longer.
    const isBlind = doublings > 0 && !this.replicas.includes(context.host.self);
    const limit = Math.max(growing, isBlind ? context.roundTime.boundedTicks : 0);
    this.backOff(context.host.random.below(limit + 1));
  }

  private backOff(ticks: number): void {
    this.step = 'backoff';
    this.context.after(ticks, () => {
      this.endStep([]);
    });
  }

  private abandon(batch: readonly Queued[], reason: Reason): void {
    for (const queued of batch) this.fail(queued, reason);
    this.needsRound = false;
    this.conflict = NO_VERSION;
    this.endStep([]);
  }

  private fail(queued: Queued, reason: Reason): void {
    this.respond(queued, failure('fail', reason));
  }

  private respond({ command, done, isProposed }: Queued, response: Result): void {
    // A full disk keeps a node from storing a new ring, whose replicas may have room. `wrong epoch`
    // makes the sender try another coordinator.
    const isOutdated = response.reason === 'full' && this.context.isRingOutdated();
    const result: Result = isOutdated ? { ...response, reason: 'wrong epoch' } : response;
    done(withUncertainty(result, isProposed || command.type === 'read'));
  }
}
