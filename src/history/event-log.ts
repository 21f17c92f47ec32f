/** The NDJSON event log format: a header, one event per line, and a footer with event counts. */

import { toSimulationEvent, type NodeReplacement, type SimulationEvent } from './event';
import { EVENT_LEVELS, type EventLevel } from './history';
import type { Version } from '../host/stored-record';
import type { OperationOptions } from '../hash-table/messages/store-messages';
import { InputError, escapeControlCharacters } from '../common/input-error';
import {
  type EventSink,
  type EventView,
  type FaultEffect,
  RENAMED_EVENTS,
  type EventName,
  withoutMessage,
} from '../host/base/events';
import { requireFormat } from './file-format';

/** The format version. Increase it with every change that affects readers. */
const EVENTS_VERSION = 5;
/** The first format version in which `sent` events include the message's fields. */
const WITH_MESSAGES = 4;
/** The first format version in which `changed` events have the fields of `FaultEffect`. */
const WITH_EFFECTS = 5;
const OLDEST_VERSION = 3;
const EVENTS_FORMAT = 'ringsim events';
/** Default limit on the number of events written. */
export const MAX_LOG = 1_000_000;

/** Default values, by event kind, for fields that logs from older releases lack. */
const LEGACY_DEFAULTS: Readonly<Record<string, object>> = {
  ringChanged: { places: [], replacing: [] },
};

/** The first line of an event log. */
export interface EventsHeader {
  readonly format: typeof EVENTS_FORMAT;
  readonly version: number;
  readonly scenario: string;
  readonly seed: string;
  readonly level: EventLevel;
}

export class EventLogWriter implements EventSink {
  readonly kinds: readonly EventName[];
  /** Number of events written. */
  kept = 0;
  /** Number of events omitted after the limit was reached. */
  leftOut = 0;
  private readonly version: number;

  /**
   * @param of the header fields; set `version` to write an older format
   * @param maxLog maximum number of events to write; the rest are only counted
   * @param onLine receives each line, without a line terminator
   */
  constructor(
    of: Pick<EventsHeader, 'scenario' | 'seed' | 'level'> & { readonly version?: number },
    private readonly maxLog: number,
    private readonly onLine: (line: string) => void,
  ) {
    const { scenario, seed, level, version = EVENTS_VERSION } = of;
    this.kinds = EVENT_LEVELS[level];
    this.version = version;
    const named = { format: EVENTS_FORMAT, version } as const;
    const header: EventsHeader = { ...named, scenario, seed, level };
    onLine(jsonLine(header));
  }

  on(event: EventView): void {
    if (this.kept >= this.maxLog) {
      this.leftOut++;
      return;
    }
    this.kept++;
    this.onLine(jsonLine(toSimulationEvent(inFormat(event, this.version))));
  }

  /** Writes the footer. */
  finish(): void {
    const { kept, leftOut } = this;
    this.onLine(jsonLine({ kept, leftOut }));
  }
}

/** Removes the fields that a format version lacks, so that a replay can be compared with its log. */
function inFormat(event: EventView, version: number): EventView {
  if (event.kind !== 'changed' || version >= WITH_EFFECTS)
    return version < WITH_MESSAGES ? withoutMessage(event) : event;
  const { step, text } = event.data;
  return Object.assign(event.copy(), { data: { step, text } });
}

/**
 * Parses the first line of an event log.
 * @throws InputError if the line is not a valid header or has an unsupported version
 */
export function readHeader(location: string, line: string): EventsHeader {
  const value = parseLine(location, line);
  requireFormat(location, value, EVENTS_FORMAT, EVENTS_VERSION, OLDEST_VERSION);
  const { level, scenario, seed } = value as Readonly<Record<keyof EventsHeader, unknown>>;
  const isNamed = typeof scenario === 'string' && typeof seed === 'string';
  if (!isNamed) throw new InputError(location, '"scenario" and "seed" must be strings');
  if (typeof level === 'string' && Object.hasOwn(EVENT_LEVELS, level)) {
    return value as EventsHeader;
  }
  throw new InputError(location, `"level" must be one of ${Object.keys(EVENT_LEVELS).join(', ')}`);
}

/**
 * Parses an event, or returns undefined for the footer.
 * @throws InputError if the line is neither an event nor the footer
 */
export function readEventLine(location: string, line: string): SimulationEvent | undefined {
  const value = parseLine(location, line) as Readonly<Record<string, unknown>> | null;
  if (typeof value?.['kept'] === 'number' && typeof value['leftOut'] === 'number') return undefined;
  const named = value?.['kind'] as EventName;
  const kind = RENAMED_EVENTS[named] ?? named;
  const kinds = EVENT_LEVELS.messages;
  const isEvent =
    kinds.includes(kind) &&
    [value?.['id'], value?.['time'], value?.['cause']].every(Number.isSafeInteger) &&
    Object.entries(value ?? {}).every(([name, field]) => isField(kind, name, field));
  if (!isEvent)
    throw new InputError(location, 'expected an event or the footer with the event counts');
  const event = { ...LEGACY_DEFAULTS[kind], ...value, kind } as unknown as SimulationEvent;
  if (event.kind !== 'changed' || event.fault !== undefined) return event;
  return { ...event, ...effectInText(location, event.text) };
}

/** Before `WITH_EFFECTS`, only the text of a `changed` event said what the step did. */
function effectInText(location: string, text: string): FaultEffect {
  if (text === 'backup taken') return { fault: 'backup' };
  if (text === 'backup restored') return { fault: 'restore' };
  if (text === 'SIGTERM') return { fault: 'stop' };
  const [, fault, json] = /^(clock|disk) (\{.*)/.exec(text) ?? [];
  if (json === undefined) return {};
  const {
    bytes: _,
    offset: __,
    ...settings
  } = parseLine(location, json) as Record<string, unknown>;
  return { fault: fault as 'clock' | 'disk', ...settings };
}

function isField(kind: string, name: string, field: unknown): boolean {
  // `version` is a record version, except in `storageNewer` events, where it is a file format
  // number.
  if (name === 'version')
    return kind === 'storageNewer' ? Number.isInteger(field) : isVersion(field);
  if (name === 'ballot' || name === 'base') return isVersion(field);
  if (name === 'effects') return Array.isArray(field) && field.every(isObject);
  if (name === 'full') return typeof field === 'boolean';
  if (name === 'options') return isOptions(field);
  if (name === 'message' || name === 'fields') return isObject(field);
  if (name === 'places' || name === 'replacing')
    return Array.isArray(field) && field.every(isReplacement);
  if (name === 'zones') return Array.isArray(field) && field.every(isNodeZone);
  if (Array.isArray(field)) return field.every((each) => typeof each === 'string');
  return ['string', 'number'].includes(typeof field);
}

function isObject(field: unknown): boolean {
  return typeof field === 'object' && field !== null;
}

function isReplacement(field: unknown): boolean {
  const { node, of } = (field ?? {}) as Partial<NodeReplacement>;
  return typeof node === 'string' && typeof of === 'string';
}

function isNodeZone(field: unknown): boolean {
  const { node, zone } = (field ?? {}) as Readonly<Record<string, unknown>>;
  return typeof node === 'string' && typeof zone === 'string';
}

function isOptions(field: unknown): boolean {
  const options = (field ?? {}) as Partial<OperationOptions>;
  const { quorum, ttlTicks, seen, seenLogical = 0, version } = options;
  return isVersion(version) && [quorum, ttlTicks, seen, seenLogical].every(Number.isSafeInteger);
}

function isVersion(field: unknown): boolean {
  const { timestamp, logical = 0, storageId, counter } = (field ?? {}) as Partial<Version>;
  return [timestamp, logical, storageId, counter].every(Number.isSafeInteger);
}

function parseLine(location: string, line: string): unknown {
  try {
    return JSON.parse(line) as unknown;
  } catch {
    throw new InputError(location, 'invalid JSON');
  }
}

/** Serializes a value as one line of JSON, with control characters escaped. */
function jsonLine(value: unknown): string {
  return escapeControlCharacters(JSON.stringify(value));
}
