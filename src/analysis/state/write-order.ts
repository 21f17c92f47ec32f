/**
 * Gives versions to the writes of a transparent store, whose own versions ringsim cannot see. A value
 * identifies its write, and the history says whether one write can outrank another: it can, unless it
 * had ended before the other began, by every clock of the run.
 */

import { NO_VERSION } from '../../hash-table/data/record';
import { requestKey } from '../../history/request-key';
import type { EventView } from '../../host/base/events';
import type { Version } from '../../host/stored-record';
import type { Scenario } from '../../scenario/model/scenario';
import { ClockBounds } from './clock-bounds';
import type { Write } from './acknowledged-writes';
import { compactValue } from './compact-value';

/** The ticks in which a write can have taken effect. If its outcome is unknown, they never end. */
interface Span {
  from: number;
  to: number;
}

interface WriteVersion extends Version {
  readonly span?: Span;
}

/** The attempts to write one value to a key, or to delete it. A record may stem from any of them. */
interface Attempts {
  /** Its span covers all attempts. */
  readonly version: Required<Pick<WriteVersion, 'span'>> & Version;
  readonly spans: Span[];
  open: number;
}

/** An increment stores a value that no client wrote. */
const INCREMENT = Symbol('increment');
/** A value, or undefined for a delete. */
type Content = string | undefined | typeof INCREMENT;

export class WriteOrder {
  private readonly clocks: ClockBounds;
  private readonly keys = new Map<string, Map<Content, Attempts>>();
  private readonly inProgress = new Map<string, { of: Attempts; span: Span; ttlTicks: number }>();
  private versions = 0;

  constructor(scenario: Pick<Scenario, 'cluster' | 'durationTicks'>) {
    this.clocks = new ClockBounds(scenario);
  }

  onChanged(event: EventView<'changed'>): void {
    this.clocks.on(event);
  }

  /** Returns the write that an event acknowledges, if any. */
  acknowledgedBy(event: EventView<'invoked' | 'completed'>): Write | undefined {
    const { kind, node, time, data } = event;
    const { key, operation, value } = data;
    if (operation === 'read') return undefined;
    const id = `${node} ${requestKey(data)}`;
    const isValue = operation !== 'delete';
    if (kind === 'invoked') {
      const of = this.attemptsAt(
        key,
        operation === 'increment' ? INCREMENT : isValue ? compactValue(value) : undefined,
      );
      const span = { from: time, to: Infinity };
      of.spans.push(span);
      of.open++;
      Object.assign(of.version.span, { from: of.spans[0]!.from, to: Infinity });
      // This replaces the original of a duplicated request, which then never ends.
      this.inProgress.set(id, { of, span, ttlTicks: data.options?.ttlTicks ?? 0 });
      return undefined;
    }
    const attempt = this.inProgress.get(id);
    this.inProgress.delete(id);
    if (attempt === undefined || data.outcome === 'unknown') return undefined;
    const { of, span, ttlTicks } = attempt;
    span.to = time;
    if (--of.open === 0) of.version.span.to = time;
    if (data.outcome !== 'ok') return undefined;
    const expiresAt = span.from + (ttlTicks || Infinity);
    return { version: this.newVersion(span.from, span), isValue, expiresAt };
  }

  /** Returns the version of a stored value, or undefined if no client wrote it to the key. */
  valueVersion(key: string, stored: string): Version | undefined {
    const value = compactValue(stored);
    const writes = this.keys.get(key);
    const increments = writes?.get(INCREMENT);
    if (increments !== undefined && !writes!.has(value))
      writes!.set(value, { ...increments, version: this.newVersion(0, increments.version.span) });
    return writes?.get(value)?.version;
  }

  /** The tombstones of a key look alike, so they have one version. */
  tombstoneVersion(key: string): Version {
    return this.attemptsAt(key, undefined).version;
  }

  /** Whether a version is that of the key's tombstones, and these may stem from several deletes. */
  isAmbiguous(key: string, version: Version): boolean {
    const deletes = this.keys.get(key)?.get(undefined);
    return version === deletes?.version && deletes.spans.length > 1;
  }

  /** Returns the version of the key's tombstones up to a tick, which later deletes do not raise. */
  tombstoneUntil(key: string, tick: number): WriteVersion {
    const { version } = this.attemptsAt(key, undefined);
    return { ...version, span: { from: version.span.from, to: Math.min(version.span.to, tick) } };
  }

  /** Whether a record with the version `held` is the write `other`, or can outrank it. */
  canOutrank(held: WriteVersion, other: WriteVersion): boolean {
    if (held === other || other.span === undefined) return true;
    return held.span !== undefined && this.canFollow(held.span, other.span);
  }

  /** Returns the first of the versions whose write can have begun earliest. */
  earliestOf(versions: readonly WriteVersion[]): Version | undefined {
    const startOf = ({ span }: WriteVersion) => span?.from ?? -1;
    const earliest = Math.min(...versions.map(startOf));
    return versions.find((version) => startOf(version) === earliest);
  }

  /** Returns the version of the first delete that can have replaced a write, if there is one. */
  firstDeleteAfter(key: string, { span }: WriteVersion): Version | undefined {
    const { spans, version } = this.attemptsAt(key, undefined);
    const first = spans.find((each) => span === undefined || this.canFollow(each, span));
    return first && this.newVersion(first.from, { from: first.from, to: version.span.to });
  }

  /** A store may remember the highest time that any clock has shown, as a hybrid clock does. */
  private canFollow({ to: end }: Span, { from, to }: Span): boolean {
    if (end >= from) return true;
    return end >= 0 && this.clocks.lowest(from, to) <= this.clocks.highest(0, end);
  }

  private attemptsAt(key: string, content: Content): Attempts {
    const writes = this.keys.getOrInsertComputed(key, () => new Map());
    if (!writes.has(content)) {
      const version = this.newVersion(0, { from: 0, to: -Infinity });
      writes.set(content, { version, spans: [], open: 0 });
    }
    return writes.get(content)!;
  }

  /** @param timestamp orders acknowledged writes by their start */
  private newVersion(timestamp: number, span: Span): Attempts['version'] {
    return { ...NO_VERSION, timestamp, counter: ++this.versions, span };
  }
}
