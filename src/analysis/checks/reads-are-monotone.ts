/**
 * A read that begins after another of its key has ended gives the same version or a newer one (I4's
 * monotone quorum reads). What `acknowledgedWritesSurvive` and `deletesStayDeleted` say of writes that
 * ended this says of those that somebody has seen. Of two reads that found nothing neither is older: they say the same.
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
  /** Whether there was a value. */
  readonly isValue: boolean;
  /** The event of the read that gave it; 0 before the first. */
  readonly event: number;
}

/** A read under way. */
interface Read {
  /** The newest that a read had given when it began. */
  readonly floor: Seen;
  gave: Seen | undefined;
}

const NOTHING: Seen = { version: NO_VERSION, isValue: false, event: 0 };

export class ReadsAreMonotone implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** Per key the newest that a read which has ended gave. */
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
    // What comes after the first answer tells a client nothing.
    if (read === undefined) return;
    if (kind === 'completed' && read.gave === undefined && isAnswer(told)) {
      read.gave = { version: told.version, isValue: told.outcome === 'ok', event: id };
      this.judge(id, time, told, read.floor);
    }
    if (kind === endOf(told)) this.end(name, told.key, read);
  }

  verdict(): Judged {
    const passed = 'no read returned an older value than an earlier one';
    const what = 'read to judge: none came after another of its key had found something';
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
      `${where}, which is older than what an earlier read returned`,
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
