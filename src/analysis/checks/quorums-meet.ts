/**
 * Checks that read and write quorums intersect, even across ring changes. At least one replica that
 * responds to a read must have the newest write that was acknowledged before the read began, or a
 * newer version.
 */

import { compareVersions, NO_VERSION, type Version } from '../../node/store/record';
import type { CompletedEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import type { Forgotten } from './forgotten';
import { beginOf, endOf, isAnswer } from '../../history/operation-span';
import { idOf, type RequestName } from '../../history/request-id';
import type { Judged } from '../../history/verdict';

const CHECK = 'quorumsMeet';

interface Write {
  readonly version: Version;
  /** ID of the event that acknowledged the write; 0 if there is no write yet. */
  readonly event: number;
}

const NONE: Write = { version: NO_VERSION, event: 0 };

export class QuorumsMeet implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** The newest acknowledged write of each key. */
  private readonly acknowledged = new Map<string, Write>();
  /** For each in-flight read, the newest acknowledged write at the time the read began. */
  private readonly floors = new Map<RequestName, Write>();
  private readonly findings = new Findings();

  constructor(private readonly forgotten: Forgotten) {}

  on(event: EventView): void {
    const told = event.data as CompletedEvent;
    if (told.operation === 'read') this.onRead(event, told);
    else if (event.kind === 'completed') this.onWritten(event.id, told);
  }

  verdict(): Judged {
    const passed = 'every read reached a replica with the latest acknowledged write';
    const what = 'reads to check: no read followed an acknowledged write of its key';
    return this.findings.verdict(CHECK, passed, what);
  }

  private onWritten(event: number, { key, version, outcome }: CompletedEvent): void {
    const newest = this.acknowledged.get(key) ?? NONE;
    if (outcome !== 'ok' || compareVersions(version, newest.version) <= 0) return;
    this.acknowledged.set(key, { version, event });
  }

  private onRead({ kind, id, time }: EventView, told: CompletedEvent): void {
    const name = idOf(told);
    if (kind === beginOf(told)) this.floors.set(name, this.acknowledged.get(told.key) ?? NONE);
    const floor = this.floors.get(name);
    if (floor === undefined) return;
    if (kind === 'completed' && isAnswer(told)) this.judge(id, time, told, floor);
    if (kind === endOf(told)) this.floors.delete(name);
  }

  private judge(event: number, time: number, { key, version }: CompletedEvent, floor: Write): void {
    if (floor !== NONE) this.findings.hasJudged = true;
    if (compareVersions(version, floor.version) >= 0) return;
    if (this.forgotten.has(key, floor.version, time)) return;
    const what = `a read of ${JSON.stringify(key)} at tick ${time}`;
    const problem = `${what} reached no replica with the latest acknowledged write`;
    this.findings.add(problem, event, floor.event);
  }
}
