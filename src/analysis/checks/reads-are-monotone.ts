/**
 * Monotonic reads check: a read that begins after another read of the same key has ended must
 * return the same version or a newer one. This extends `acknowledgedWritesSurvive` and
 * `deletesStayDeleted` from acknowledged writes to any write that a read has observed. Two reads
 * that both find no value count as equal.
 */

import { compareVersions, NO_VERSION, type Version } from '../../node/store/record';
import type { CompletedEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import type { Forgotten } from './forgotten';
import { beginOf, endOf, isAnswer } from '../../history/operation-span';
import { idOf, type RequestName } from '../../history/request-id';
import type { Judged } from '../../history/verdict';

const CHECK = 'readsAreMonotone';

interface Seen {
  readonly version: Version;
  /** False if the key was not found. */
  readonly isValue: boolean;
  /** ID of the event that completed the read; 0 if there is no read yet. */
  readonly event: number;
}

interface Read {
  /** The newest result of any read of the key that ended before this read began. */
  readonly floor: Seen;
  gave: Seen | undefined;
}

const NOTHING: Seen = { version: NO_VERSION, isValue: false, event: 0 };

export class ReadsAreMonotone implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** For each key, the newest result of a finished read. */
  private readonly newest = new Map<string, Seen>();
  private readonly reads = new Map<RequestName, Read>();
  private readonly findings = new Findings();

  constructor(private readonly forgotten: Forgotten) {}

  on({ kind, id, time, data }: EventView): void {
    const told = data as CompletedEvent;
    if (told.operation !== 'read') return;
    const name = idOf(told);
    if (kind === beginOf(told)) {
      this.reads.set(name, { floor: this.newest.get(told.key) ?? NOTHING, gave: undefined });
    }
    const read = this.reads.get(name);
    // Ignore responses that arrive after the client has its result.
    if (read === undefined) return;
    if (kind === 'completed' && read.gave === undefined && isAnswer(told)) {
      read.gave = { version: told.version, isValue: told.outcome === 'ok', event: id };
      this.judge(id, time, told, read.floor);
    }
    if (kind === endOf(told)) this.end(name, told.key, read);
  }

  verdict(): Judged {
    const passed = 'no read returned an older value than an earlier one';
    const what = 'reads to check: no read followed a read that found the same key';
    return this.findings.verdict(CHECK, passed, what);
  }

  private judge(event: number, time: number, told: CompletedEvent, floor: Seen): void {
    const { key, value, version, outcome } = told;
    if (floor !== NOTHING) this.findings.hasJudged = true;
    if (compareVersions(version, floor.version) >= 0) return;
    if (outcome !== 'ok' && !floor.isValue) return;
    if (this.forgotten.has(key, floor.version, time)) return;
    const what = outcome === 'ok' ? JSON.stringify(value) : 'nothing';
    const where = `a read of ${JSON.stringify(key)} returned ${what} at tick ${time}`;
    this.findings.add(
      `${where}, which is older than the result of an earlier read`,
      event,
      floor.event,
    );
  }

  private end(name: RequestName, key: string, { gave }: Read): void {
    this.reads.delete(name);
    const newest = this.newest.get(key) ?? NOTHING;
    if (gave === undefined || compareVersions(gave.version, newest.version) <= 0) return;
    this.newest.set(key, gave);
  }
}
