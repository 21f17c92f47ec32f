/**
 * Monotonic reads check: a read that begins after another read of the same key has ended must
 * return the same version or a newer one. This extends `acknowledgedWritesSurvive` and
 * `deletesStayDeleted` from acknowledged writes to any write that a read has observed. Two reads
 * that both find no value count as equal.
 */

import { compareVersions, covers, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import type { PurgeTracker } from '../../trackers/purge-tracker';
import {
  startEventKind,
  endEventKind,
  isAnswered,
  type OperationEnd,
} from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';
import { quoteValue } from '../../../common/quote-value';

const CHECK = 'readsAreMonotone';

export interface ReadResult {
  readonly version: Version;
  /** Undefined if the key was not found. */
  readonly value: string | undefined;
  readonly time: number;
  /** ID of the event that completed the read; 0 if there is no read yet. */
  readonly event: number;
}

interface Read {
  /**
   * The oldest result that this read may return: the newest result among the reads of the key that
   * ended before this one began.
   */
  readonly floor: ReadResult;
  /** The results of its attempts, of which the client receives at most one. */
  readonly results: ReadResult[];
}

const NOTHING: ReadResult = { version: NO_VERSION, value: undefined, time: 0, event: 0 };

export class ReadsAreMonotone implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'cacheFilled'] as const;
  /** For each key, the newest result of a finished read. */
  private readonly newest = new Map<string, ReadResult>();
  private readonly reads = new Map<RequestKey, Read>();
  /** The version that each client last cached for each key. */
  private readonly cached = new Map<string, Version>();
  private readonly violations = new Violations();

  /** @param onRegression called with the event that completes a read, and the earlier result */
  constructor(
    private readonly purges: PurgeTracker,
    private readonly tickMicros?: number,
    private readonly onRegression?: (event: number, earlier: ReadResult) => void,
  ) {}

  on(event: ViewFor<ReadsAreMonotone>): void {
    const { kind, node, data } = event;
    if (kind === 'cacheFilled') this.cached.set(`${node} ${data.key}`, data.version);
    if (kind === 'cacheFilled' || data.operation !== 'read') return;
    const name = requestKey(data);
    if (kind === startEventKind(data))
      this.reads.set(name, { floor: this.newest.get(data.key) ?? NOTHING, results: [] });
    const read = this.reads.get(name);
    // Ignore a coordinator's late response to a read that the client has already completed.
    if (read === undefined) return;
    if (kind === 'completed' && isAnswered(data)) this.addResult(read, event, data.version);
    if (kind !== endEventKind(data)) return;
    this.reads.delete(name);
    if (!isAnswered(data)) return;
    // A read that no coordinator served was a cache hit.
    const cached = read.results.length > 0 ? undefined : this.cached.get(`${node} ${data.key}`);
    if (cached !== undefined) this.addResult(read, event, cached);
    const result = read.results.find(({ value }) => value === valueOf(data));
    if (result !== undefined) this.checkRead(data.key, result, read.floor);
  }

  verdict(): RawVerdict {
    const passed = 'no read returned an older value than an earlier one';
    const what = 'reads to check: no read followed a read that found the same key';
    return this.violations.verdict(CHECK, passed, what);
  }

  private addResult(
    { floor, results }: Read,
    { id, time, data }: EventView<'completed' | 'answered'>,
    version: Version,
  ): void {
    const result = { version, value: valueOf(data), time, event: id };
    results.push(result);
    if (this.onRegression && this.compare(data.key, result, floor) === 'older')
      this.onRegression(id, floor);
  }

  private checkRead(key: string, result: ReadResult, floor: ReadResult): void {
    const { version, value, time, event } = result;
    if (isOlder((this.newest.get(key) ?? NOTHING).version, version)) this.newest.set(key, result);
    if (floor === NOTHING) return;
    const order = this.compare(key, result, floor);
    if (order === 'purged') this.violations.excuse('after a tombstone may have been purged');
    else this.violations.examined++;
    if (order !== 'older') return;
    const what = value === undefined ? 'nothing' : quoteValue(value);
    const where = `a read of ${JSON.stringify(key)} returned ${what} at ${formatTime(time, this.tickMicros)}`;
    const code = value === undefined ? 'missingValue' : 'olderValue';
    const description = `${where}, which is older than the result of an earlier read`;
    this.violations.add({ code, key, description }, event, floor.event);
  }

  /** A purge explains why a key is missing, but never why an older value is back. */
  private compare(key: string, { version, value, time }: ReadResult, floor: ReadResult) {
    if (!isOlder(version, floor.version) || (value ?? floor.value) === undefined) return 'current';
    // The vector of a read can have entries that no finished write reports.
    const stamp = { ...floor.version, vector: undefined };
    const isPurged = value === undefined && this.purges.mayBePurged(key, stamp, time);
    return isPurged ? 'purged' : 'older';
  }
}

function valueOf({ outcome, value }: OperationEnd): string | undefined {
  return outcome === 'ok' ? value : undefined;
}

/** With vector clocks, a version that lacks a sibling can still have the highest stamp. */
function isOlder(a: Version, b: Version): boolean {
  return compareVersions(a, b) < 0 || (covers(b, a) && !covers(a, b));
}
