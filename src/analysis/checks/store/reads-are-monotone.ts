/**
 * Monotonic reads check: a read that begins after another read of the same key has ended must
 * return the same version or a newer one. This extends `acknowledgedWritesSurvive` and
 * `deletesStayDeleted` from acknowledged writes to any write that a read has observed. Two reads
 * that both find no value count as equal.
 */

import { compareVersions, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { StoreCompletedEvent } from '../../../hash-table/messages/store-events';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import type { PurgeTracker } from '../../trackers/purge-tracker';
import { startEventKind, endEventKind, isAnswered } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';

const CHECK = 'readsAreMonotone';

export interface ReadResult {
  readonly version: Version;
  /** Whether the read returned a value, as opposed to "key not found". */
  readonly isValue: boolean;
  /** ID of the event that completed the read; 0 if there is no read yet. */
  readonly event: number;
}

interface Read {
  /**
   * The oldest result that this read may return: the newest result among the reads of the key that
   * ended before this one began.
   */
  readonly floor: ReadResult;
  result: ReadResult | undefined;
}

const NOTHING: ReadResult = { version: NO_VERSION, isValue: false, event: 0 };

export class ReadsAreMonotone implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'] as const;
  /** For each key, the newest result of a finished read. */
  private readonly newest = new Map<string, ReadResult>();
  private readonly reads = new Map<RequestKey, Read>();
  private readonly violations = new Violations();

  /** @param onRegression called with the event that completes a read, and the earlier result */
  constructor(
    private readonly purges: PurgeTracker,
    private readonly tickMicros?: number,
    private readonly onRegression?: (event: number, earlier: ReadResult) => void,
  ) {}

  on({ kind, id, time, data }: ViewFor<ReadsAreMonotone>): void {
    if (data.operation !== 'read') return;
    const name = requestKey(data);
    if (kind === startEventKind(data)) {
      this.reads.set(name, { floor: this.newest.get(data.key) ?? NOTHING, result: undefined });
    }
    const read = this.reads.get(name);
    // Ignore a coordinator's late response to a read that the client has already completed.
    if (read === undefined) return;
    if (kind === 'completed' && read.result === undefined && isAnswered(data)) {
      read.result = { version: data.version, isValue: data.outcome === 'ok', event: id };
      this.checkRead(id, time, data, read.floor);
    }
    if (kind === endEventKind(data)) this.end(name, data.key, read);
  }

  verdict(): RawVerdict {
    const passed = 'no read returned an older value than an earlier one';
    const what = 'reads to check: no read followed a read that found the same key';
    return this.violations.verdict(CHECK, passed, what);
  }

  private checkRead(
    event: number,
    time: number,
    payload: StoreCompletedEvent,
    floor: ReadResult,
  ): void {
    const { key, value, version, outcome } = payload;
    if (floor !== NOTHING) this.violations.hasChecked = true;
    if (compareVersions(version, floor.version) >= 0) return;
    if (outcome !== 'ok' && !floor.isValue) return;
    if (this.purges.mayBePurged(key, floor.version, time)) return;
    this.onRegression?.(event, floor);
    const what = outcome === 'ok' ? JSON.stringify(value) : 'nothing';
    const where = `a read of ${JSON.stringify(key)} returned ${what} at ${formatTime(time, this.tickMicros)}`;
    const code = outcome === 'ok' ? 'olderValue' : 'missingValue';
    const description = `${where}, which is older than the result of an earlier read`;
    this.violations.add({ code, key, description }, event, floor.event);
  }

  private end(name: RequestKey, key: string, { result }: Read): void {
    this.reads.delete(name);
    const newest = this.newest.get(key) ?? NOTHING;
    if (result === undefined || compareVersions(result.version, newest.version) <= 0) return;
    this.newest.set(key, result);
  }
}
