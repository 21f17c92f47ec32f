/**
 * Checks that a replica's version of a key never decreases. Tracking resets when the replica drops
 * the key, gets a new disk or replays its WAL.
 */

import { nodeName } from '../../../host/base/address';
import { compareVersions, covers, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';
import { Hosts } from '../../state/hosts';
import { dropsAllKeys, dropsKey } from '../../state/replica-effects';

const CHECK = 'versionsNeverFall';

interface Held {
  readonly version: Version;
  /** ID of the event that reported the version. */
  readonly event: number;
}

export class VersionsNeverFall implements EventSink {
  readonly kinds = [
    'started',
    'recovered',
    'recalled',
    'served',
    'copied',
    'handedOff',
    'purged',
  ] as const;
  /** The last reported version, by node and key. */
  private readonly held = new Map<number, Map<string, Held>>();
  private readonly hosts = new Hosts();
  private readonly violations = new Violations();

  constructor(private readonly tickMicros?: number) {}

  on(event: ViewFor<VersionsNeverFall>): void {
    const { kind, node } = event;
    this.hosts.on(event);
    if (dropsAllKeys(event, this.hosts) || !this.held.has(node)) this.held.set(node, new Map());
    if (kind === 'started' || kind === 'recovered') return;
    const held = this.held.get(node)!;
    if (dropsKey(event)) held.delete(event.data.key);
    else this.onVersionReported(event, held, event.data.key, event.data.version);
  }

  verdict(): RawVerdict {
    const passed = "no replica's version of a key decreased";
    const what = 'versions to check: no replica reported the same key twice';
    return this.violations.verdict(CHECK, passed, what);
  }

  private onVersionReported(
    { id, node, time }: EventView,
    held: Map<string, Held>,
    key: string,
    version: Version,
  ): void {
    const before = held.get(key);
    // Excuse "key not found" results. A replica can drop a key and serve a read before it emits the
    // event for the drop, which would look like a version decrease.
    if (compareVersions(version, NO_VERSION) === 0) {
      if (before !== undefined) this.violations.excuse('without a record');
      return;
    }
    if (before !== undefined) this.violations.examined++;
    if (before !== undefined && !covers(version, before.version)) {
      const whose = `${nodeName(node)}'s version of ${JSON.stringify(key)}`;
      const description = `${whose} decreased at ${formatTime(time, this.tickMicros)}`;
      this.violations.add({ code: 'versionFell', key, description }, id, before.event);
    }
    held.set(key, { version, event: id });
  }
}
