/** Evaluates a failed property once more, to see what it reads and where it is written. */

import { sourceOfError } from '../../common/failure-site';
import { EVENT_LEVELS } from '../../history/history';
import { type EventView, hasKind } from '../../host/base/events';
import type { Property } from '../../plugins/running/plugin-api';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { nodeName } from '../../host/base/address';
import { formatValue } from '../format/message-fields';
import { formatState, snapshotOf } from '../format/state-diff';
import { isObject, NestedReads } from './nested-reads';
import type { Read, Story } from '../model/story';

/** About four lines. */
const WHOLE_WIDTH_MAX = 280;

interface Findings extends Pick<Story, 'source' | 'reads'> {
  /** The innermost fields that the property read, as in `n1 votes.yes`. */
  readonly leaves: readonly string[];
}

export class PropertyReader implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  /** The event that reports the failure. */
  event: EventView<'invariantViolated' | 'propertyChanged'> | undefined;
  private readonly latest = new Map<PropertyMonitor, Parameters<Property>>();
  private found: Findings | undefined;

  /** @param last ID of the event whose states count */
  constructor(
    private readonly id: number | undefined,
    private readonly last: number,
  ) {}

  watch(monitor: PropertyMonitor): void {
    monitor.onUpdate = (...args) => this.latest.set(monitor, args);
  }

  on(event: EventView): void {
    const { id, last } = this;
    if (event.id === id && hasKind(event, ['invariantViolated', 'propertyChanged']))
      this.event = event.copy();
    // Unless the last event reports the failure, its handler still has to run.
    if (event.id === (id === last ? last : last + 1)) this.found = this.finish();
  }

  finish(): Findings {
    const { event, found } = this;
    for (const [{ plugin, options }, args] of found === undefined ? this.latest : []) {
      const table = event?.kind === 'invariantViolated' ? 'invariants' : 'eventually';
      const property = plugin[table](options).get(event?.data.name ?? '');
      if (property !== undefined) return trace(property, ...args);
    }
    return found ?? { reads: [], leaves: [] };
  }
}

function trace(property: Property, ...[, run]: Parameters<Property>): Findings {
  const reads = new Map<string, Record<string, unknown>>();
  const note = (path: string, node: string, value: unknown) =>
    reads.set(path, { ...reads.get(path), [node]: snapshotOf(value) });
  const nested = new NestedReads();
  const watched = (node: string, state: unknown) => {
    if (!isObject(state)) return (note('state', node, state), state);
    const get = (_: object, key: string | symbol) => {
      const value: unknown = Reflect.get(state, key);
      if (typeof key !== 'string' || typeof value === 'function') return value;
      // A second snapshot would count as a read of every nested field.
      if (!(node in (reads.get(key) ?? {}))) note(key, node, value);
      nested.watch(value, `${node} ${key}`);
      return value;
    };
    return new Proxy(state, { get });
  };
  const errorOf = (...args: Parameters<Property>) => {
    try {
      return void property(...args);
    } catch (error) {
      return error;
    }
  };
  const states = [...run.byAddress].sort(([a], [b]) => a - b);
  const byAddress = new Map(states.map(([n, each]) => [n, watched(nodeName(n), each)]));
  errorOf(new Map([...byAddress].map(([n, each]) => [nodeName(n), each])), { ...run, byAddress });
  const leaves = nested.finish();
  // Both kinds of plug-in locate an exception, so the first use of the states throws one.
  const get = () => {
    throw new Error();
  };
  const trap = new Proxy(new Map<never, never>(), { get });
  const source = sourceOfError(errorOf(trap, { ...run, byAddress: trap }));
  return { source, reads: formatReads(reads), leaves };
}

/** Any item may be the one that broke the property, so the values are whole if they all fit. */
function formatReads(reads: ReadonlyMap<string, Record<string, unknown>>): Read[] {
  const formatWith = (format: (value: unknown) => string) =>
    Array.from(reads, ([path, values]) => ({
      path,
      values: Object.fromEntries(Object.entries(values).map(([n, each]) => [n, format(each)])),
    }));
  const whole = formatWith((each) =>
    each === undefined ? formatState(each) : formatValue(each, WHOLE_WIDTH_MAX, WHOLE_WIDTH_MAX),
  );
  const width = whole.flatMap(({ values }) => Object.values(values)).join('').length;
  return width <= WHOLE_WIDTH_MAX ? whole : formatWith(formatState);
}
