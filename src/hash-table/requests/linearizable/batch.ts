/**
 * Applies a batch of commands to the newest state that a quorum has promised, each at most once.
 * Another coordinator may have adopted an attempt that seemed to fail, so a command is applied only
 * with evidence that it has not taken effect.
 */

import { type AppliedChange, applyChange } from '../../data/apply-change';
import type { Entry } from '../../../host/procedure';
import { covers, isAlive, laterVersion, NO_EXPIRY, NO_VERSION, tombstone } from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { knob, type KnobSource } from '../../../host/knob';
import { isProcedure } from '../../data/procedure';
import { APPLIED, failure, NOT_FOUND, type Result, success } from '../command';
import { tokenOf } from './ballot';
import type { KeyState } from './key-state';
import type { CommandEffect, KeyCommand, KeyPromise, KnownRequest, Receipt } from './messages';
import { bytesOfResult, nameOf } from './receipts';
import type { ChangeResult } from '../../data/change';
import type { ProcedureRunner } from './procedure-runner';
import { isUnchanged } from './watch';

export interface BatchInput {
  readonly ballot: Version;
  readonly commands: readonly KeyCommand[];
  /** For each command, whether an earlier attempt or round may have applied it. */
  readonly retries: readonly boolean[];
  /** The IDs that the prepare listed. */
  readonly ids: readonly string[];
  readonly promises: readonly KeyPromise[];
  readonly state: KeyState;
  /** The wall-clock time. */
  readonly now: number;
  /** What TIME returns in a procedure. */
  readonly time: number;
  /** The version below which a command's effect may have been deleted and purged. */
  readonly horizon: Version;
  /** The stamp below which a command is too late to be applied. */
  readonly oldestStamp: Version;
  readonly procedures: ProcedureRunner;
  /** See `WatchedKey.since`. */
  readonly unchangedSince: Version;
}

export interface BatchOutput {
  readonly base: Version;
  /** The number of writes that this batch applied. */
  readonly changes: number;
  /** The commands that this batch executed, in order. */
  readonly effects: readonly CommandEffect[];
  readonly record: StoredRecord;
  /** The receipts of this batch's commands, whether they took effect now or earlier. */
  readonly receipts: readonly Receipt[];
  /** Whether some retry could not be decided for lack of evidence. */
  readonly lacksEvidence: boolean;
  /**
   * The responses to the first commands, which hold once a quorum has accepted the record. Any
   * command without one waits for the next round.
   */
  readonly responses: readonly (Result | undefined)[];
}

/** A batch ends once its receipts reach this size. */
const BATCH_BYTES = knob('consensusBatchBytes', 512 * 1024, 1, 'causesErrors');

export function applyBatch(input: BatchInput, host: KnobSource = {}): BatchOutput {
  return new Batch(input, host).run();
}

class Batch {
  private readonly receipts = new Map<string, Receipt>();
  private readonly effects: CommandEffect[] = [];
  private entry: Entry | undefined;
  private bytes = 0;
  private changes = 0;
  private hasIssuedToken = false;
  private lacksEvidence = false;

  constructor(
    private readonly input: BatchInput,
    private readonly host: KnobSource,
  ) {
    const { record } = input.state;
    this.entry = isAlive(record, input.now) ? record : undefined;
  }

  run(): BatchOutput {
    const { ballot, commands, retries, state, now } = this.input;
    const written: (Result | undefined)[] = [];
    for (const [i, command] of commands.entries()) {
      // A ballot yields only one fencing token.
      const needsBallot = this.hasIssuedToken && command.change.returns === 'token';
      if (needsBallot || this.bytes >= BATCH_BYTES.on(this.host)) break;
      written.push(command.type === 'read' ? undefined : this.execute(command, retries[i]!));
    }
    const { entry } = this;
    // Reads take effect last, because caches rely on a version identifying one value.
    const responses = written.map((response, i) => {
      const { type, change } = commands[i]!;
      if (type !== 'read') return response;
      return success(applyChange(change, entry, now).result, ballot, entry?.expiresAt);
    });
    return {
      base: state.record?.version ?? NO_VERSION,
      changes: this.changes,
      effects: this.effects,
      record:
        entry === undefined
          ? tombstone(ballot)
          : { version: ballot, deleted: false, value: entry.value, expiresAt: entry.expiresAt },
      receipts: [...this.receipts.values()],
      lacksEvidence: this.lacksEvidence,
      responses,
    };
  }

  private execute(command: KeyCommand, isRetry: boolean): Result | undefined {
    const { ballot, state, horizon, oldestStamp } = this.input;
    const requests = this.requestsOf(command);
    const found =
      this.receipts.get(nameOf(command))?.result ??
      requests.flatMap(({ results }) => results)[0] ??
      state.find(command);
    if (typeof found === 'object') return this.confirm(command, found);
    // The earlier attempts of an ID had other stamps, but none was applied below its first ballot.
    const unknown = laterVersion(state.since, horizon);
    const isUncertain =
      found === 'result lost' || requests.some(({ firstBallot }) => covers(unknown, firstBallot));
    // A first attempt needs no evidence, because its sender can give it a new stamp.
    this.lacksEvidence ||= isUncertain || (found === 'missing' && isRetry);
    if (isUncertain) return failure('unknown', 'contended', ballot);
    return found === 'new' && covers(command.stamp, laterVersion(horizon, oldestStamp))
      ? this.apply(command)
      : failure('fail', 'stale', ballot);
  }

  private apply(command: KeyCommand): Result | undefined {
    const { type, stamp, change } = command;
    const { ballot, now, promises } = this.input;
    const token = change.returns === 'token' ? tokenOf(ballot) : '';
    const applied = isProcedure(change)
      ? this.runProcedure(command)
      : applyChange(change, this.entry, now, token);
    if (applied === undefined) return undefined;
    const { entry, result } = applied;
    const grows = (entry?.value.length ?? -1) > (this.entry?.value.length ?? -1);
    if (grows && promises.some(({ isFull }) => isFull))
      return failure('fail', 'out of memory', ballot);
    this.effects.push({
      stamp,
      isApplied: result.status === 'applied',
      before: this.entry?.value,
      after: entry?.value,
      expiresAt: entry?.expiresAt ?? NO_EXPIRY,
    });
    this.entry = entry;
    if (result.status === 'applied') this.changes++;
    this.hasIssuedToken ||= token !== '' && result.status === 'applied';
    return this.confirm(command, type === 'change' ? result : APPLIED);
  }

  private runProcedure(command: KeyCommand): AppliedChange | undefined {
    const { procedures, now, time, unchangedSince: since, horizon } = this.input;
    const { entry } = this;
    const exists = entry !== undefined;
    const watch = command.change.expected;
    const mayRun =
      watch === '' ||
      (this.changes === 0 && isUnchanged(watch, { since, exists, horizon: horizon.timestamp }));
    return mayRun
      ? procedures.run(command, entry, now, time)
      : { entry, result: { ...NOT_FOUND, existed: exists } };
  }

  private confirm(command: KeyCommand, result: ChangeResult): Result {
    const { ballot } = this.input;
    const { stamp, id } = command;
    // The attempts of an ID have different stamps, but all are below the ballot that applies one.
    this.receipts.set(nameOf(command), { stamp: id === '' ? stamp : ballot, id, result });
    this.bytes += bytesOfResult(result);
    return success(result, ballot);
  }

  private requestsOf({ id }: KeyCommand): KnownRequest[] {
    const index = this.input.ids.indexOf(id);
    return index < 0 ? [] : this.input.promises.map(({ requests }) => requests[index]!);
  }
}
