/**
 * Merges the steps of several nodes by estimated time, but never lets a message arrive before it
 * was sent. If it would, the receiver's clock is taken to be behind, and is moved forward.
 */

import { peerMessages } from '../../node/cluster/catalogs';
import type { Endpoint } from '../../node/cluster/cluster-host';
import { Digest } from '../../host/base/fields';
import type { Message } from '../../host/base/message';
import type { Ending, HostCall, Step, StepReader } from '../recording';
import { type Boot, type BootSeries, type Clock, localMicros } from './boots';

export interface SentMessage {
  readonly from: Boot;
  /** Undefined if the receiving boot has no recording. */
  readonly to: Boot | undefined;
  /** The receiver's session. */
  readonly session: number;
  /** The message's position among all that its boot sent. */
  readonly serial: number;
  readonly sentAt: number;
  readonly message: Message;
  /** The ID of the `sent` event, for a visitor that emits one. */
  event: number;
}

export interface MergedStep {
  readonly boot: Boot;
  readonly step: Step;
  /** The message that the step's input delivers, if its sending was recorded. */
  readonly arrival: SentMessage | undefined;
  /** The messages that the step sends, by the index of their host calls. */
  readonly sends: readonly (SentMessage | undefined)[];
}

export interface MergeVisitor {
  /** Called before `CausalMerge.micros` advances to the next step. */
  beforeStep?(): void;
  onStep(merged: MergedStep): void;
  onEnd(boot: Boot, ending: Ending, isLastBoot: boolean): void;
}

/** The next step of a node that has not been visited. */
export interface Upcoming {
  readonly series: BootSeries;
  readonly boot: Boot;
  readonly localMicros: number;
}

interface Cursor extends Upcoming {
  boot: Boot;
  localMicros: number;
  reader: StepReader;
  step: Step;
  /** The sender and the key of the message that the step delivers. */
  awaited: { readonly from: Boot; readonly key: number } | undefined;
  sent: number;
}

export class CausalMerge {
  /** The estimated wall-clock time of the latest step, in microseconds. It never decreases. */
  micros = -Infinity;
  bytesRead = 0;
  private readonly cursors: Cursor[] = [];
  private readonly bySession = new Map<number, Boot>();
  /** The messages in flight to each boot that has not ended. Equal ones are listed oldest first. */
  private readonly inboxes = new Map<Boot, Map<number, SentMessage[]>>();
  private readonly offsets: Map<Clock, number>;
  private readonly digest = new Digest();
  private isStarted = false;

  /** @param offsets what to add to each clock; by default, its distance from the wall clock */
  constructor(
    private readonly all: readonly BootSeries[],
    private readonly visitor: MergeVisitor,
    offsets?: ReadonlyMap<Clock, number>,
  ) {
    this.offsets = new Map(offsets);
    for (const boot of all.flat()) {
      this.inboxes.set(boot, new Map());
      if (boot.identity !== undefined) this.bySession.set(boot.identity.session, boot);
    }
  }

  get upcoming(): readonly Upcoming[] {
    return this.cursors;
  }

  hasEnded(boot: Boot): boolean {
    return !this.inboxes.has(boot);
  }

  estimate({ boot: { clock }, localMicros: local }: Omit<Upcoming, 'series'>): number {
    return local + (this.offsets.get(clock) ?? clock.wallOffset);
  }

  /** Visits up to `steps` steps. Returns true once all recordings have ended. */
  advance(steps: number): boolean {
    const { cursors } = this;
    if (!this.isStarted) for (const series of this.all) this.openBoot(series, 0);
    this.isStarted = true;
    for (let i = 0; i < steps && cursors.length > 0; i++) {
      // All nodes can be blocked only if a message looks different to its sender and its receiver.
      const cursor = this.earliest(true) ?? this.earliest(false)!;
      this.visit(cursor);
      const { reader, series, boot } = cursor;
      this.bytesRead -= reader.bytesRead;
      const step = reader.next();
      this.bytesRead += reader.bytesRead;
      if (step !== undefined) this.moveTo(cursor, step);
      else {
        cursors.splice(cursors.indexOf(cursor), 1);
        this.endBoot(series, boot, reader);
      }
    }
    return cursors.length === 0;
  }

  private openBoot(series: BootSeries, index: number): void {
    const boot = series[index];
    if (boot === undefined) return;
    const reader = boot.recording.steps();
    const step = reader.next();
    if (step === undefined) {
      this.endBoot(series, boot, reader);
      return;
    }
    const cursor = { series, boot, reader, step, localMicros: 0, awaited: undefined, sent: 0 };
    this.moveTo(cursor, step);
    this.cursors.push(cursor);
  }

  private endBoot(series: BootSeries, boot: Boot, { ending }: StepReader): void {
    this.inboxes.delete(boot);
    this.visitor.onEnd(boot, ending!, boot === series.at(-1));
    this.openBoot(series, series.indexOf(boot) + 1);
  }

  private moveTo(cursor: Cursor, step: Step): void {
    const { boot } = cursor;
    const { input } = step;
    cursor.step = step;
    cursor.localMicros = localMicros(boot, step);
    cursor.awaited = undefined;
    if (input?.kind !== 'message' && input?.kind !== 'ownMessage') return;
    const from = input.kind === 'message' ? this.bySession.get(input.session) : boot;
    if (from !== undefined) cursor.awaited = { from, key: this.keyOf(from, input.message) };
  }

  private earliest(mustBeReady: boolean): Cursor | undefined {
    let found: Cursor | undefined;
    for (const cursor of this.cursors) {
      if (found !== undefined && this.estimate(found) <= this.estimate(cursor)) continue;
      if (!mustBeReady || this.isReady(cursor)) found = cursor;
    }
    return found;
  }

  private isReady({ boot, awaited }: Cursor): boolean {
    if (awaited === undefined || awaited.from === boot || this.hasEnded(awaited.from)) return true;
    return this.inboxes.get(boot)!.has(awaited.key);
  }

  private visit(cursor: Cursor): void {
    const { boot, step } = cursor;
    this.visitor.beforeStep?.();
    const estimate = this.estimate(cursor);
    if (estimate >= this.micros) this.micros = estimate;
    else this.offsets.set(boot.clock, this.micros - cursor.localMicros);
    const arrival = this.receive(cursor);
    const sends = step.calls.map((call) => this.send(cursor, call));
    this.visitor.onStep({ boot, step, arrival, sends });
  }

  /** Matching the oldest of several equal messages can only understate what preceded an arrival. */
  private receive({ boot, awaited }: Cursor): SentMessage | undefined {
    if (awaited === undefined) return undefined;
    const inbox = this.inboxes.get(boot)!;
    const equal = inbox.get(awaited.key);
    if (equal?.length === 1) inbox.delete(awaited.key);
    return equal?.shift();
  }

  private send(cursor: Cursor, { name, args }: HostCall): SentMessage | undefined {
    if (name !== 'sendTo' && name !== 'sendToSelf') return undefined;
    const { boot: from, localMicros: sentAt } = cursor;
    const session = (name === 'sendTo' ? (args[0] as Endpoint) : from.identity)?.session ?? 0;
    const to = this.bySession.get(session);
    const message = args.at(-1) as Message;
    const sent = { from, to, session, serial: cursor.sent++, sentAt, message, event: 0 };
    const inbox = to && this.inboxes.get(to);
    if (inbox === undefined) return sent;
    const key = this.keyOf(from, message);
    inbox.getOrInsert(key, []).push(sent);
    return sent;
  }

  /** Hashes the sender and the fields that travel over the network. */
  private keyOf(from: Boot, message: Message): number {
    const { digest } = this;
    digest.reset();
    digest.addLong(from.identity?.session ?? 0);
    if (peerMessages.has(message.kind)) peerMessages.digest(message, digest);
    return (digest.high >>> 11) * 0x1_0000_0000 + (digest.low >>> 0);
  }
}
