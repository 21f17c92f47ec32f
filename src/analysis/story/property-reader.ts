/** Evaluates a failed property once more, to see what it reads and where it is written. */

import { sourceOfError } from '../../common/failure-site';
import { EVENT_LEVELS } from '../../history/history';
import { type EventView, hasKind } from '../../host/base/events';
import type { Property } from '../../plugins/running/plugin-api';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { nodeName } from '../../host/base/address';
import { formatState, snapshotOf } from '../explain/format/state-diff';
import type { Story } from './types';

type Findings = Pick<Story, 'source' | 'reads'>;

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
    return found ?? { reads: [] };
  }
}

function trace(property: Property, ...[, run]: Parameters<Property>): Findings {
  const reads = new Map<string, Record<string, string>>();
  const note = (path: string, node: string, value: unknown) =>
    reads.set(path, { ...reads.get(path), [node]: formatState(snapshotOf(value)) });
  const watched = (node: string, state: unknown) => {
    if (Object.prototype.toString.call(state) !== '[object Object]')
      return (note('state', node, state), state);
    const get = (_: object, key: string | symbol) => {
      const value: unknown = Reflect.get(state as object, key);
      if (typeof key === 'string' && typeof value !== 'function') note(key, node, value);
      return value;
    };
    return new Proxy(state as object, { get });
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
  // Both kinds of plug-in locate an exception, so the first use of the states throws one.
  const get = () => {
    throw new Error();
  };
  const trap = new Proxy(new Map<never, never>(), { get });
  const source = sourceOfError(errorOf(trap, { ...run, byAddress: trap }));
  return { source, reads: Array.from(reads, ([path, values]) => ({ path, values })) };
}
