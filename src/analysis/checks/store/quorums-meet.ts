/**
 * Checks that read and write quorums intersect, even across ring changes. At least one replica that
 * responds to a read must have the newest write that was acknowledged before the read began, or a
 * newer version.
 */

import { compareVersions, covers, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { StoreCompletedEvent } from '../../../hash-table/messages/store-events';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import { joinVersions } from '../../state/acknowledged-writes';
import type { PurgeTracker } from '../../trackers/purge-tracker';
import { isAnswered } from '../../../history/operation-span';
import { FIRST_ROUTER_ID } from '../../../hash-table/messages/request-numbers';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';

const CHECK = 'quorumsMeet';

interface Write {
  readonly version: Version;
  /** ID of the event that acknowledged the write; 0 if there is no write yet. */
  readonly event: number;
}

const NONE: Write = { version: NO_VERSION, event: 0 };

export class QuorumsMeet implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'] as const;
  /** The newest acknowledged write of each key. */
  private readonly acknowledged = new Map<string, Write>();
  /** For each in-flight read, the newest acknowledged write at the time the read began. */
  private readonly floors = new Map<RequestKey, Write>();
  private readonly violations = new Violations();

  constructor(
    private readonly purges: PurgeTracker,
    private readonly tickMicros?: number,
  ) {}

  on(event: ViewFor<QuorumsMeet>): void {
    if (event.data.operation === 'read') this.onRead(event);
    else if (event.kind === 'completed') this.onWritten(event.id, event.time, event.data);
  }

  verdict(): RawVerdict {
    const passed = 'every read reached a replica with the latest acknowledged write';
    const what = 'reads to check: no read followed an acknowledged write of its key';
    return this.violations.verdict(CHECK, passed, what);
  }

  private onWritten(
    event: number,
    time: number,
    { key, version, outcome }: StoreCompletedEvent,
  ): void {
    const newest = this.acknowledged.get(key) ?? NONE;
    if (outcome !== 'ok' || covers(newest.version, version)) return;
    // With vector clocks, a read must find concurrent writes too.
    const isGone = this.purges.mayBePurged(key, newest.version, time);
    if (isGone && !covers(version, newest.version))
      this.violations.excuse('with a concurrent write that may be purged');
    this.acknowledged.set(key, {
      version: isGone ? version : joinVersions(newest.version, version),
      event,
    });
  }

  private onRead({ kind, id, node, time, data }: ViewFor<QuorumsMeet>): void {
    // Only the reads of the workload's clients have events outside their coordinator.
    const isAsked = data.client > 0 && data.client < FIRST_ROUTER_ID;
    const name = isAsked ? requestKey(data) : `${node}/${requestKey(data)}`;
    if (kind === (isAsked ? 'asked' : 'invoked'))
      this.floors.set(name, this.acknowledged.get(data.key) ?? NONE);
    const floor = this.floors.get(name);
    if (floor === undefined) return;
    if (kind === 'completed' && isAnswered(data)) this.checkRead(id, time, data, floor);
    if (kind === (isAsked ? 'answered' : 'completed')) this.floors.delete(name);
  }

  private checkRead(
    event: number,
    time: number,
    { key, version, outcome }: StoreCompletedEvent,
    floor: Write,
  ): void {
    if (floor === NONE) return;
    const isFound = covers(version, floor.version);
    // Until a purge is known, it can explain only a read that found no value.
    const isPurged =
      outcome === 'ok'
        ? compareVersions(this.purges.newestPurged(key), floor.version) >= 0
        : this.purges.mayBePurged(key, floor.version, time);
    if (!isFound && isPurged) this.violations.excuse('whose key may be purged');
    else this.violations.examined++;
    if (isFound || isPurged) return;
    const what = `a read of ${JSON.stringify(key)} at ${formatTime(time, this.tickMicros)}`;
    const description = `${what} reached no replica with the latest acknowledged write`;
    this.violations.add({ code: 'missedWrite', key, description }, event, floor.event);
  }
}
