/** Agreement check for ring consensus: all nodes that adopt an epoch adopt the same ring state. */

import { canonicalJson } from '../../../history/canonical-json';
import type { RawVerdict } from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import type { RingChangedEvent } from '../../../hash-table/ring/consensus/ring-events';
import { Violations } from '../violations';
import { hasSameContent } from './adopted-ring';
import { formatTime } from '../../../common/time-format';

interface Adoption {
  readonly node: Address;
  readonly event: number;
  readonly ring: RingChangedEvent;
}

export class OneRingPerEpoch implements EventSink {
  readonly kinds = ['ringChanged'] as const;
  private readonly firstAdoptions = new Map<number, Adoption>();
  private readonly violations = new Violations();

  constructor(private readonly tickMicros?: number) {}

  on({ id, node, time, data: ring }: ViewFor<OneRingPerEpoch>): void {
    const first = this.firstAdoptions.get(ring.epoch);
    this.violations.examined++;
    if (first === undefined) this.firstAdoptions.set(ring.epoch, { node, event: id, ring });
    else if (!isSameProposal(first.ring, ring)) {
      const other = `${nodeName(first.node)} had adopted a different one`;
      const description = `${nodeName(node)} adopted a ring for epoch ${ring.epoch} at ${formatTime(time, this.tickMicros)}, but ${other}`;
      this.violations.add({ code: 'twoRings', description }, id, first.event);
    }
  }

  verdict(): RawVerdict {
    const passed = `every epoch had one ring (${this.firstAdoptions.size} checked)`;
    return this.violations.verdict('oneRingPerEpoch', passed, 'ring changes to check');
  }
}

/** Two proposals count as different even with equal content, because Paxos must choose only one. */
function isSameProposal(a: RingChangedEvent, b: RingChangedEvent): boolean {
  const rest = ({ coordinator, boot, checksum, zones = [] }: RingChangedEvent) =>
    canonicalJson([coordinator, boot, checksum, zones]);
  return hasSameContent(a, b) && rest(a) === rest(b);
}
