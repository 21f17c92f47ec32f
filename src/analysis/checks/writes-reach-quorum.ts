/**
 * Checks that a write is acknowledged only after a quorum of distinct nodes has stored it. The
 * quorum is W unless the operation specifies its own. Hints do not count, because reads never
 * consult them.
 */

import type { Address } from '../../node/address';
import { compareVersions, type Version } from '../../node/store/record';
import type { CompletedEvent, InvokedEvent, ServedEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { Findings } from './findings';
import { beginOf, endOf } from '../../history/operation-span';
import { idOf, type RequestName } from '../../history/request-id';
import type { Judged } from '../../history/verdict';

const CHECK = 'writesReachQuorum';

interface Write {
  /** The version on each node that applied the write, across all attempts. */
  readonly stored: Map<Address, Version>;
  /** Number of nodes that must store the write. */
  readonly quorum: number;
}

export class WritesReachQuorum implements EventSink {
  readonly kinds = ['asked', 'invoked', 'served', 'completed', 'answered'];
  private readonly writes = new Map<RequestName, Write>();
  private readonly findings = new Findings();
  private acknowledged = 0;

  constructor(private readonly writeQuorum: number) {}

  on({ kind, id, node, time, data }: EventView): void {
    const told = data as InvokedEvent | ServedEvent | CompletedEvent;
    if (told.operation === 'read') return;
    const name = idOf(told);
    if (kind === beginOf(told)) this.writes.set(name, this.begun(told as InvokedEvent));
    const write = this.writes.get(name);
    // Ignore attempts that complete after the client has its result.
    if (write === undefined) return;
    if (kind === 'served') onServed(write, node, told as ServedEvent);
    else if (kind === 'completed') this.onCompleted(write, id, time, told as CompletedEvent);
    if (kind === endOf(told)) this.writes.delete(name);
  }

  verdict(): Judged {
    const passed = `every acknowledged write reached its quorum (${this.acknowledged} checked)`;
    return this.findings.verdict(CHECK, passed, 'acknowledged writes to check');
  }

  private begun({ options }: InvokedEvent): Write {
    const given = options?.quorum ?? 0;
    return { stored: new Map(), quorum: given === 0 ? this.writeQuorum : given };
  }

  private onCompleted(
    { stored, quorum }: Write,
    event: number,
    time: number,
    { outcome, operation, key, version }: CompletedEvent,
  ): void {
    if (outcome !== 'ok') return;
    this.acknowledged++;
    this.findings.hasJudged = true;
    // A replica that acknowledged the write stores this version or a newer one.
    const having = [...stored.values()].filter((each) => compareVersions(each, version) >= 0);
    if (having.length >= quorum) return;
    const what = `the ${operation} of ${JSON.stringify(key)} was acknowledged at tick ${time}`;
    this.findings.add(
      `${what}, but only ${having.length} of the required ${quorum} nodes had stored it`,
      event,
    );
  }
}

function onServed({ stored }: Write, node: Address, { outcome, version }: ServedEvent): void {
  if (outcome === 'ok') stored.set(node, version);
}
