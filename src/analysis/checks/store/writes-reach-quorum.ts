/**
 * Checks that a write is acknowledged only after a quorum of distinct nodes has stored it. The
 * quorum is W unless the operation specifies its own. Hints do not count, because reads never
 * consult them.
 */

import type { Address } from '../../../host/base/address';
import { compareVersions } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type {
  StoreCompletedEvent,
  StoreServedEvent,
} from '../../../hash-table/messages/store-events';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { Violations } from '../violations';
import type { OperationStart } from '../../../history/operation-span';
import { FIRST_ROUTER_ID, isPreload } from '../../../hash-table/messages/request-numbers';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RawVerdict } from '../../../history/verdict';
import { formatTime } from '../../../common/time-format';

const CHECK = 'writesReachQuorum';
const COMPLETED_MAX = 10_000;

interface Write {
  /** Maps each node that applied the write, in any attempt, to the version that it stored. */
  readonly stored: Map<Address, Version>;
  /** Number of nodes that must store the write. */
  readonly quorum: number;
}

export class WritesReachQuorum implements EventSink {
  readonly kinds = ['asked', 'invoked', 'served', 'completed', 'answered'] as const;
  private readonly writes = new Map<RequestKey, Write>();
  /** Completed writes without a client's events. A node may still forward them again. */
  private readonly completed = new Set<RequestKey>();
  private readonly violations = new Violations();

  constructor(
    private readonly writeQuorum: number,
    private readonly tickMicros?: number,
  ) {}

  on({ kind, id, node, time, data }: ViewFor<WritesReachQuorum>): void {
    if (data.operation === 'read' || isPreload(data)) return;
    const name = requestKey(data);
    const isAsked = data.client > 0 && data.client < FIRST_ROUTER_ID;
    if (kind === 'asked' || (kind === 'invoked' && !isAsked && !this.writes.has(name)))
      this.writes.set(name, this.createWrite(data));
    const write = this.writes.get(name);
    // Ignore a coordinator's late response to a write that the client has already completed.
    if (write === undefined) return;
    if (kind === 'served') onServed(write, node, data);
    else if (kind === 'completed') this.onCompleted(write, id, time, data);
    if (kind === 'answered') this.writes.delete(name);
    if (kind !== 'completed' || isAsked || this.completed.add(name).size <= COMPLETED_MAX) return;
    const [oldest] = this.completed;
    this.completed.delete(oldest!);
    this.writes.delete(oldest!);
  }

  verdict(): RawVerdict {
    const passed = `every acknowledged write reached its quorum (${this.violations.examined} checked)`;
    return this.violations.verdict(CHECK, passed, 'acknowledged writes to check');
  }

  private createWrite({ options }: OperationStart): Write {
    const given = options?.quorum ?? 0;
    return { stored: new Map(), quorum: given === 0 ? this.writeQuorum : given };
  }

  private onCompleted(
    { stored, quorum }: Write,
    event: number,
    time: number,
    { outcome, operation, key, version }: StoreCompletedEvent,
  ): void {
    if (outcome !== 'ok') return;
    this.violations.examined++;
    // Count the replicas that store this version or a newer one.
    const having = [...stored.values()].filter((each) => compareVersions(each, version) >= 0);
    if (having.length >= quorum) return;
    const what = `the ${operation} of ${JSON.stringify(key)} was acknowledged at ${formatTime(time, this.tickMicros)}`;
    const description = `${what}, but only ${having.length} of the required ${quorum} nodes had stored it`;
    this.violations.add({ code: 'belowQuorum', key, description }, event);
  }
}

function onServed({ stored }: Write, node: Address, { outcome, version }: StoreServedEvent): void {
  if (outcome === 'ok') stored.set(node, version);
}
