import { type Address, fields, keyValueStore, type MessageOf } from '../../../src';

const key = fields.text(64);
const entry = fields.struct({ value: key, time: fields.counter, writer: fields.counter });
const messages = {
  query: { fields: { id: fields.counter, key } },
  write: { fields: { id: fields.counter, key, entry } },
  found: { fields: { id: fields.counter, entry } },
  written: { fields: { id: fields.counter, entry } },
};
type Entry = Extract<MessageOf<typeof messages>, { kind: 'found' }>['entry'];

const NOTHING: Entry = { value: '', time: 0, writer: 0 };
const newest = (a: Entry, b: Entry) => ((b.time - a.time || b.writer - a.writer) > 0 ? b : a);

/** A linearizable quorum store (ABD) for reads and puts, optionally with a planted bug. */
export function durableStore(bug?: 'ack before fsync' | 'reused request IDs') {
  return keyValueStore({
    name: 'durable',
    messages,
    records: { stored: { fields: { key, entry } } },
    tolerates: [
      'loss',
      'delay',
      'duplicate',
      'reorder',
      'partition',
      'pause',
      'restart',
      'power-failure',
      'slow-disk',
    ],
    create: (host, { nodes, timeoutTicks }) => {
      const entries = new Map(host.disk.recovered.map(({ key, entry }) => [key, entry]));
      const pending = new Map<number, (from: Address, entry: Entry) => void>();
      let lastId = bug === 'reused request IDs' ? 0 : host.boot * 10_000;
      const askQuorum = (
        request: { kind: 'query'; key: string } | { kind: 'write'; key: string; entry: Entry },
        then: (entry: Entry) => void,
      ) => {
        const id = ++lastId;
        const replies = new Map<Address, Entry>();
        pending.set(id, (from, entry) => {
          if (2 * replies.set(from, entry).size <= nodes.length) return;
          pending.delete(id);
          then([...replies.values()].reduce(newest));
        });
        for (const node of nodes) host.send(node, { ...request, id });
      };
      return {
        onOperation: ({ type, key, value, client, request }, respond) => {
          let isAnswered = false;
          const answer: typeof respond = (...result) => {
            if (!isAnswered) respond(...result);
            isAnswered = true;
          };
          host.setTimer(timeoutTicks, answer.bind(undefined, 'unknown', undefined));
          askQuorum({ kind: 'query', key }, (found) => {
            const writer = client * 10_000 + request;
            const entry = type === 'read' ? found : { value, time: found.time + 1, writer };
            askQuorum({ kind: 'write', key, entry }, () => {
              answer(entry.time === 0 ? 'notFound' : 'ok', entry.value);
            });
          });
        },
        onMessage: (from, message) => {
          const { id } = message;
          if (message.kind === 'query')
            host.send(from, { kind: 'found', id, entry: entries.get(message.key) ?? NOTHING });
          else if (message.kind === 'write') {
            const entry = newest(entries.get(message.key) ?? NOTHING, message.entry);
            const acknowledge = () => {
              host.send(from, { kind: 'written', id, entry });
            };
            entries.set(message.key, entry);
            host.disk.append({ kind: 'stored', key: message.key, entry });
            if (bug === 'ack before fsync') acknowledge();
            host.disk.sync(bug === 'ack before fsync' ? () => undefined : acknowledge);
          } else pending.get(id)?.(from, message.entry);
        },
      };
    },
  });
}
