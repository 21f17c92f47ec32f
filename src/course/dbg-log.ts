/** Generates the course's dbg.log from a run's events. */

import { type Address, formatDottedAddress } from '../host/base/address';
import type {
  StoreCompletedEvent,
  StoreInvokedEvent,
  StoreServedEvent,
} from '../hash-table/messages/store-events';
import { escapeControlCharacters } from '../common/input-error';
import type { Scenario } from '../scenario/model/scenario';
import type { EventSink, ViewFor } from '../host/base/events';
import { isPreload } from '../hash-table/messages/request-numbers';
import { padsValues } from '../scenario/model/machines';
import { abbreviatePadding } from '../scenario/values/value-padding';

/** The header line of dbg.log. Each entry is appended after it as `\n ADDRESS [t] TEXT`. */
export const DBG_LOG_HEAD = '131\n';
const VALUE_LENGTH_MAX = 16_384;
const STATS_PREFIX = '#STATSLOG#';

/** One entry of a dbg.log. */
export interface LogEntry {
  /** The node's address in the course's format, such as `1.0.0.0:0`. */
  readonly address: string;
  /** The tick of the entry; NaN if the entry was read from a file and has no valid tick. */
  readonly time: number;
  readonly text: string;
  /** The 1-based line number, if the entry was read from a file. */
  readonly line?: number;
}

export function dbgLogLine({ address, time, text }: LogEntry): string {
  return `\n ${address} [${time}] ${text}`;
}

/** True if the entry belongs in stats.log instead of dbg.log. */
export function isStatistic({ text }: LogEntry): boolean {
  return text.startsWith(STATS_PREFIX);
}

/** Converts simulation events to dbg.log entries, in the order in which they happen. */
export class DbgLog implements EventSink {
  readonly kinds = [
    'note',
    'groupStarted',
    'joinTried',
    'joined',
    'removed',
    'left',
    'crashed',
    'stopped',
    'invoked',
    'served',
    'completed',
  ] as const;
  private readonly names: (string | undefined)[];
  private readonly failed: string;
  private readonly isPadded: boolean;
  /** The latest join text of each member. Many nodes log the same one, so they share the string. */
  private readonly joins: ({ readonly time: number; readonly text: string } | undefined)[];

  /** @param onEntry receives each entry */
  constructor(
    scenario: Scenario,
    private readonly onEntry: (entry: LogEntry) => void,
  ) {
    const { rubric, cluster } = scenario;
    this.isPadded = padsValues(scenario);
    // Nodes start from the highest, which would turn an empty array into a slow dictionary.
    this.names = new Array<undefined>(cluster.nodes + 1).fill(undefined);
    this.joins = new Array<undefined>(cluster.nodes + 1).fill(undefined);
    // In multi-failure scenarios, the course's log has spaces around the equals sign.
    const isMulti = rubric?.part === 'membership' && rubric.failures === 'multi';
    this.failed = isMulti ? 'Node failed at time = ' : 'Node failed at time=';
  }

  on(event: ViewFor<DbgLog>): void {
    if (event.node === 0) return;
    if ((event.kind === 'invoked' || event.kind === 'completed') && isPreload(event.data)) return;
    const { time } = event;
    const text = this.textOf(event);
    this.onEntry({ address: this.nameOf(event.node), time, text });
  }

  private textOf({ kind, data, time }: ViewFor<DbgLog>): string {
    if (kind === 'crashed') return `${this.failed}${time}`;
    if (kind === 'stopped') return `Node stopped at time=${time}`;
    switch (kind) {
      case 'note':
        return data.text;
      case 'groupStarted':
        return 'Starting up group...';
      case 'joinTried':
        return 'Trying to join...';
      case 'joined':
        return this.joinText(data.member, time);
      case 'removed':
      case 'left':
        return `Node ${this.nameOf(data.member)} ${data.kind} at time ${time}`;
      case 'invoked':
        return invocation(this.abbreviated(data), time);
      case 'served':
        return outcome('server', this.abbreviated(data), time);
      case 'completed':
        return outcome('coordinator', this.abbreviated(data), time);
    }
  }

  private abbreviated<T extends { readonly value: string }>(data: T): T {
    return this.isPadded ? { ...data, value: abbreviatePadding(data.value) } : data;
  }

  private joinText(member: Address, time: number): string {
    const latest = this.joins[member];
    if (latest?.time === time) return latest.text;
    const text = `Node ${this.nameOf(member)} joined at time ${time}`;
    this.joins[member] = { time, text };
    return text;
  }

  private nameOf(address: Address): string {
    return (this.names[address] ??= formatDottedAddress(address));
  }
}

/** Each value appears in several entries, so large ones would exceed the size limit of a string. */
function formatValue(value: string): string {
  if (value.length <= VALUE_LENGTH_MAX) return escapeControlCharacters(value);
  return `${escapeControlCharacters(value.slice(0, 32))}... (${value.length} characters)`;
}

function invocation({ operation, key, value }: StoreInvokedEvent, time: number): string {
  // Escape line breaks, so that a key or value cannot forge a log entry.
  const part = value === '' ? '' : ` VALUE: ${formatValue(value)}`;
  return `${operation.toUpperCase()} OPERATION KEY: ${escapeControlCharacters(key)}${part} at time: ${time}`;
}

function outcome(
  role: 'server' | 'coordinator',
  { operation, outcome, request, key, value }: StoreServedEvent | StoreCompletedEvent,
  time: number,
): string {
  // The course's format has no unknown outcome, so it is logged as a failure.
  const result = outcome === 'ok' ? 'success' : 'fail';
  const keyOnly = operation === 'delete' || (operation === 'read' && outcome !== 'ok');
  const ofKey = `key=${escapeControlCharacters(key)}`;
  const content = keyOnly ? ofKey : `${ofKey}, value=${formatValue(value)}`;
  return `${role}: ${operation} ${result} at time ${time}, transID=${request}, ${content}`;
}
