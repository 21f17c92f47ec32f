/**
 * A linearizable store that is correct only if clocks agree and no timer fires early. n1 owns the
 * data, and other nodes serve reads from a cache while they hold a lease. A write waits until every
 * lease has expired.
 */

import { fields, keyValueStore, type Respond, type StoreOperation } from 'ringsim';

const OWNER = 1;
const LEASE_TICKS = 100;
const { counter, operation, optional, text } = fields;

const idOf = ({ client, request }: StoreOperation) => `${client}/${request}`;

/** @param countsFrom a lease that counts from the `reply` outlasts the owner's wait, which is a bug */
export function leaseStore(countsFrom: 'request' | 'reply') {
  return keyValueStore({
    name: 'lease',
    messages: {
      request: { fields: { operation, sentAt: counter } },
      reply: { fields: { operation, value: optional(text(100)), sentAt: counter, lease: counter } },
    },
    records: { written: { fields: { operation } } },
    tolerates: [
      'loss',
      'delay',
      'duplicate',
      'reorder',
      'partition',
      'pause',
      'crash',
      'restart',
      'power-failure',
      'slow-disk',
    ],
    create: (host) => {
      const values = new Map<string, string>();
      const applied = new Set<string>();
      const cache = new Map<string, { value: string | undefined; until: number }>();
      const waiting = new Map<string, Respond>();
      // An earlier boot may have granted a lease just now.
      let leasedUntil = host.monotonicNow() + LEASE_TICKS;
      let writes = 0;
      const apply = (write: StoreOperation) => {
        if (!applied.has(idOf(write))) values.set(write.key, write.value);
        applied.add(idOf(write));
      };
      const answer = (respond: Respond | undefined, value: string | undefined) =>
        respond?.(value === undefined ? 'notFound' : 'ok', value);
      for (const record of host.disk.recovered) apply(record.operation);
      return {
        onOperation(operation, respond) {
          const sentAt = host.monotonicNow();
          const cached = cache.get(operation.key);
          if (operation.type === 'read' && cached && sentAt < cached.until) {
            answer(respond, cached.value);
            return;
          }
          waiting.set(idOf(operation), respond);
          host.send(OWNER, { kind: 'request', operation, sentAt });
        },
        onMessage(from, message) {
          const { operation, sentAt } = message;
          const now = host.monotonicNow();
          const reply = (value: string | undefined, lease: number) => {
            host.send(from, { kind: 'reply', operation, value, sentAt, lease });
          };
          if (message.kind === 'reply') {
            const until = (countsFrom === 'request' ? sentAt : now) + message.lease;
            cache.set(operation.key, { value: message.value, until });
            answer(waiting.get(idOf(operation)), message.value);
            waiting.delete(idOf(operation));
          } else if (operation.type === 'read') {
            if (writes === 0) leasedUntil = now + LEASE_TICKS;
            reply(values.get(operation.key), writes === 0 ? LEASE_TICKS : 0);
          } else {
            writes++;
            host.setTimer(Math.max(0, leasedUntil - now), () => {
              host.disk.append({ kind: 'written', operation });
              host.disk.sync(() => {
                apply(operation);
                writes--;
                reply(operation.value, 0);
              });
            });
          }
        },
      };
    },
  });
}

export default leaseStore('request');
