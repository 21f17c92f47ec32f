/**
 * Draws the history of one key as a space-time diagram: client operations, replica values, crashes
 * and ring changes. In contrast, `explain` draws only the causes of one event.
 */

import { renderDiagram } from '../../src/explain/diagram/text';
import { messageTypeOf, toSimulationEvent } from '../../src/history/event';
import { nodeName, parseAddress } from '../../src/host/base/address';
import { compareVersions, NO_VERSION } from '../../src/hash-table/data/record';
import type { Version } from '../../src/host/stored-record';
import type { OperationName } from '../../src/hash-table/messages/store-messages';
import type { Outcome } from '../../src/hash-table/messages/store-events';
import type { EventSink, EventView, EventName } from '../../src/host/base/events';
import { type DiagramMark, abbreviate } from '../../src/explain/diagram/model';
import { Lifecycles } from '../../src/analysis/state/lifecycles';
import { labelOf } from '../../src/explain/diagram/marks';

type Weight = DiagramMark['weight'];

/** The fields of store and ring events that the diagram uses. */
interface EventData {
  readonly client: number;
  readonly request: number;
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  readonly outcome: Outcome;
  readonly version: Version;
  readonly epoch: number;
  readonly to: number;
  readonly result: string;
}

/** A mark whose text is computed after the run, when the value of every version is known. */
interface PendingMark {
  readonly id: number;
  readonly time: number;
  readonly node: string;
  readonly key: string | undefined;
  readonly request: string | undefined;
  readonly weight: Weight;
  readonly text: () => string;
}

interface WrittenValue {
  readonly request: string;
  readonly key: string;
  readonly value: string;
  readonly version: Version;
}

const LIFECYCLE_EVENTS = ['started', 'crashed', 'stopped', 'paused', 'resumed'];
const OPERATION_EVENTS = ['invoked', 'served', 'completed'];
/** Labels for events that concern one key. */
const KEY_LABELS: Readonly<Record<string, (data: EventData, named: () => string) => string>> = {
  copied: (_, named) => `copy ${named()}`,
  repairing: ({ to }) => `repair n${to}`,
  cacheFilled: (_, named) => `cache ${named()}`,
  purged: () => 'purge',
  handedOff: () => 'hand off',
  hinted: (_, named) => `hint ${named()}`,
  hintDelivered: () => 'hint sent',
  hintExpired: () => 'hint expired',
};
const NODE_LABELS: Readonly<Record<string, (data: EventData) => string>> = {
  ringChanged: ({ epoch }) => `ring ${epoch}`,
  tornTail: () => 'torn tail',
  storageDamaged: () => 'damaged',
  snapshotBegun: () => 'snapshot',
};

/** The longest time that one row can span. */
const ROW_TICKS = 20;

export class RunDiagram implements EventSink {
  readonly kinds = [
    ...LIFECYCLE_EVENTS,
    ...OPERATION_EVENTS,
    'clientStarted',
    'dropped',
    'cacheRead',
    'answered',
    ...Object.keys(KEY_LABELS),
    ...Object.keys(NODE_LABELS),
  ] as EventName[];
  private readonly marks: PendingMark[] = [];
  private readonly lifecycles = new Lifecycles();
  private readonly written: WrittenValue[] = [];
  /** Successful reads, which reveal the values of versions that consensus wrote. */
  private readonly reads: Pick<EventData, 'value' | 'version'>[] = [];
  /** Whether the operation that is about to end is a cache hit. */
  private isCacheHit = false;

  /** @param evidence ids of the events that show the failure, most important first */
  constructor(
    private readonly evidence: readonly number[],
    private readonly tickMicros: number | undefined,
  ) {}

  on(event: EventView): void {
    const { kind } = event;
    const data = event.data as unknown as EventData;
    if (LIFECYCLE_EVENTS.includes(kind)) {
      this.lifecycles.on(event);
      const text = abbreviate(labelOf(toSimulationEvent(event)));
      // A first boot is routine.
      this.addMark(event, kind === 'started' && event.boot === 1 ? 1 : 2, () => text);
    } else if (kind === 'clientStarted') this.lifecycles.on(event);
    else if (kind === 'dropped') this.onDropped(event);
    else if (kind === 'cacheRead') this.isCacheHit = data.result !== 'miss';
    else if (kind === 'answered') {
      if (this.isCacheHit) this.addMark(event, 1, () => `hit ${data.value}`, data);
      this.isCacheHit = false;
    } else if (kind in NODE_LABELS) this.addMark(event, 3, () => NODE_LABELS[kind]!(data));
    else if (kind in KEY_LABELS) {
      this.addMark(event, 3, () => KEY_LABELS[kind]!(data, () => this.nameOf(data.version)), data);
    } else this.onOperation(event, data);
  }

  /**
   * Renders the diagram without a legend. Call this after the run has ended.
   * @returns undefined if the failure does not concern a key, or its history does not fit
   */
  lines(): string[] | undefined {
    const shown = this.evidence.slice(0, 2);
    const points = this.marks.filter(({ id }) => shown.includes(id));
    const [failedKey] = points.flatMap(({ key }) => key ?? []);
    if (failedKey === undefined) return undefined;
    const end = Math.max(...points.map(({ time }) => time));
    const [first, second] = this.written.filter(({ key }) => key === failedKey);
    const setup = second !== undefined && first?.value === 'v0' ? first.request : undefined;
    const marks = this.marks
      .filter(({ time, key }) => time <= end && (key === undefined || key === failedKey))
      .map((mark) => {
        const isSetup = setup !== undefined && mark.request === setup;
        const weight: Weight = isEvidence(mark, points) ? 4 : isSetup ? 1 : mark.weight;
        return { ...mark, text: mark.text(), weight };
      })
      .filter(({ weight }) => weight > 1);
    const replicas = this.marks.filter(({ request }) => setup !== undefined && request === setup);
    const [header = '', ...rows] = renderDiagram({
      nodes: [...new Set([...marks, ...replicas].map(({ node }) => node))],
      marks: shareRows(marks.filter((mark) => !crowdsItsCell(mark, marks))),
      stateAt: (node, time) => this.lifecycles.stateOf(parseAddress(node)!, time),
      tickMicros: this.tickMicros,
    });
    const timed = rows.filter((row) => /^[\d.]+ m?s /.test(row));
    return rows.at(-1)!.includes('omitted') ? undefined : [header, ...timed];
  }

  private onOperation(event: EventView, data: EventData): void {
    const { operation, value, outcome, version } = data;
    // Workload clients run many operations, so theirs are routine unless they are evidence.
    const weight = data.client === 0 ? 3 : 1;
    const isRead = operation === 'read';
    const isWrite = !isRead && operation !== 'delete';
    if (event.kind === 'invoked') {
      if (isRead) return;
      this.addMark(event, weight, () => (isWrite ? `${operation} ${value}` : operation), data);
    } else if (event.kind === 'served') {
      // Earlier rows already show the value that a read finds.
      if (isRead && outcome === 'ok') return;
      const has = () => `has ${this.nameOf(version, value)}`;
      this.addMark(event, weight, isRead || outcome === 'ok' ? has : () => 'rejects', data);
    } else if (isRead) {
      if (outcome === 'ok') this.reads.push({ value, version });
      this.addMark(event, weight, () => `read ${outcome === 'ok' ? value : 'fails'}`, data);
    } else {
      this.recordWrite(data, isWrite ? value : 'deleted');
      const hasValue = outcome === 'ok' && operation !== 'delete';
      this.addMark(event, weight, () => `=${outcome}${hasValue ? ` ${value}` : ''}`, data);
    }
  }

  private onDropped(event: EventView<'dropped'>): void {
    if (messageTypeOf(event) !== 'replicaRequest') return;
    const text = `${event.reason === 'cut' ? '/' : '!'}${event.to}`;
    this.addMark(event, 3, () => text);
  }

  private addMark(
    { id, time, node }: EventView,
    weight: Weight,
    text: () => string,
    data?: EventData,
  ): void {
    const request = data?.request === undefined ? undefined : `${data.client} ${data.request}`;
    this.marks.push({ id, time, node: nodeName(node), key: data?.key, request, weight, text });
  }

  private recordWrite({ client, request, key, version }: EventData, value: string): void {
    const isKnown = this.written.some((known) => compareVersions(known.version, version) === 0);
    if (!isKnown && compareVersions(version, NO_VERSION) !== 0) {
      this.written.push({ request: `${client} ${request}`, key, value, version });
    }
  }

  /**
   * Names a version by its value, and numbers it if the same value was written more than once.
   * @param fallback name of a version that no coordinator has reported
   */
  private nameOf(version: Version, fallback = 'value'): string {
    if (compareVersions(version, NO_VERSION) === 0) return 'none';
    const isSame = (one: { version: Version }) => compareVersions(one.version, version) === 0;
    const known = this.written.find(isSame);
    if (known === undefined) return this.reads.find(isSame)?.value ?? fallback;
    const { key, value } = known;
    const before = this.written.filter((one) => {
      return one.key === key && one.value === value && compareVersions(one.version, version) < 0;
    });
    return before.length === 0 ? value : `${value} (${before.length + 1})`;
  }
}

/** A coordinator stores its own copy at once, which must not push the write's result out of view. */
function crowdsItsCell({ node, time, text }: DiagramMark, marks: readonly DiagramMark[]): boolean {
  const cell = marks.filter((mark) => mark.node === node && mark.time === time);
  return text?.startsWith('has ') === true && cell.length > 2;
}

/** Puts consecutive marks of one kind, such as the replies of several replicas, in one row. */
function shareRows(marks: readonly DiagramMark[]): DiagramMark[] {
  const kindOf = ({ text }: DiagramMark) => text?.split(' ')[0];
  let row: DiagramMark[] = [];
  return marks.map((mark) => {
    // A dropped request stays next to the event that sent it.
    const isSameCell = row.some(({ node, time }) => node === mark.node && time === mark.time);
    const fits = (other: DiagramMark) =>
      other.node !== mark.node &&
      kindOf(other) === kindOf(mark) &&
      mark.time - other.time <= ROW_TICKS;
    if (!isSameCell) row = row.every(fits) ? [...row, mark] : [mark];
    return { ...mark, time: row[0]!.time };
  });
}

/** Returns whether a mark belongs to one of the operations that show the failure. */
function isEvidence({ request }: PendingMark, points: readonly PendingMark[]): boolean {
  return request !== undefined && points.some((point) => point.request === request);
}
