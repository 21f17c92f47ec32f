/** Translates what `tests/support/ring-store.ts` records into the events of the built-in store. */

import { versionAt } from '../../../src/hash-table/data/record';
import type { EventView } from '../../../src/host/base/events';
import type { Change } from '../../support/ring-store';
import type { Log } from '../definition';

export function withTrueVersions(log: Log): Log {
  const events = log.events.flatMap((event): unknown[] => {
    const { id, time, node } = event;
    if (event.kind === 'served' || event.kind === 'looked') return [];
    // A node has no records until it has read its disk, and then reports each one.
    if (event.kind === 'started') return [{ id, time, node, kind: 'recovered' }, event];
    if (event.kind !== 'storeEvent') return [event];
    const { key, state, time: timestamp, writer } = event.data.fields as Omit<Change, 'kind'>;
    const data = { key, version: versionAt({ timestamp, logical: undefined }, writer, 0) };
    const kept = state === 'value' ? ['copied'] : ['copied', 'tombstoned'];
    const kinds = event.data.name === 'kept' ? kept : ['handedOff'];
    return kinds.map((kind) => ({ id, time, node, kind, data }));
  });
  return { ...log, events: events as EventView[] };
}
