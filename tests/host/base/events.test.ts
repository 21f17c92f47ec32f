import {
  EventLog,
  type EventView,
  KERNEL_EVENTS,
  type EventName,
} from '../../../src/host/base/events';

const NONE = [0, 0, 0, undefined, 0, 0] as const;

/** A sink that copies every event it receives. */
function recordingSink(...kinds: EventName[]) {
  const seen: EventView[] = [];
  return { kinds, seen, on: (event: EventView) => seen.push(event.copy()) };
}

test('ids count up from 1, with or without subscribers', () => {
  const log = new EventLog([]);
  expect(log.count).toBe(0);
  expect(log.emit(KERNEL_EVENTS.started, 1, ...NONE)).toBe(1);
  log.subscribe(recordingSink('crashed'));
  expect(log.emit(KERNEL_EVENTS.crashed, 1, ...NONE)).toBe(2);
  expect(log.count).toBe(2);
});

test('a sink receives complete events of its kinds, starting when it subscribes', () => {
  const log = new EventLog([{ name: 'joined', number: 40 }]);
  const sink = recordingSink('joined', 'crashed');
  log.emit(KERNEL_EVENTS.crashed, 9, ...NONE);
  log.subscribe(sink);
  log.time = 12;
  log.cause = 1;
  const data = { kind: 'joined', who: 3 };
  log.emit(40, 5, 6, 7, 8, data, 9, 10);
  log.emit(KERNEL_EVENTS.started, 5, ...NONE);
  log.emit(KERNEL_EVENTS.crashed, 5, ...NONE);
  const common = { node: 5, time: 12, cause: 1 };
  expect(sink.seen).toEqual([
    { ...common, id: 2, kind: 'joined', a: 6, b: 7, c: 8, data },
    { ...common, id: 4, kind: 'crashed', a: 0, b: 0, c: 0, data: undefined },
  ]);
  expect(sink.seen[0]!.data).toBe(data);
});

test('sinks are called in subscription order', () => {
  const log = new EventLog([]);
  const order: string[] = [];
  for (const name of ['first', 'second']) {
    log.subscribe({ kinds: ['note'], on: () => order.push(name) });
  }
  log.emit(KERNEL_EVENTS.note, 0, ...NONE);
  expect(order).toEqual(['first', 'second']);
});

test('sinks do not change the fingerprint; kind, node, time, cause and digest do', () => {
  const print = (change: (log: EventLog) => void, kind = 3, node = 1, digest = 0) => {
    const log = new EventLog([]);
    change(log);
    log.emit(kind, node, 0, 0, 0, undefined, digest, 0);
    return log.fingerprint.toString();
  };
  const nothing = () => undefined;
  const plain = print(nothing);
  expect(
    print((log) => {
      log.subscribe(recordingSink('sent', 'note'));
    }),
  ).toBe(plain);
  const others = [
    print(nothing, 4),
    print(nothing, 3, 2),
    print(nothing, 3, 1, 1),
    print((log) => (log.time = 1)),
    print((log) => (log.cause = 1)),
  ];
  expect(new Set([plain, ...others]).size).toBe(6);
});

test('subscribing to an unknown event kind throws', () => {
  expect(() => {
    new EventLog([]).subscribe(recordingSink('sent', 'snet' as EventName));
  }).toThrow('unknown event kind snet');
});

test.each([1, 3, 31, 0, -1])('a protocol cannot use event number %d', (number) => {
  expect(() => new EventLog([{ name: 'joined', number }])).toThrow('joined');
});

test('two event kinds cannot share a number', () => {
  const kinds = [
    { name: 'joined', number: 32 },
    { name: 'left', number: 32 },
  ];
  expect(() => new EventLog(kinds)).toThrow('left');
});

test('an event that a sink emits waits until all sinks have seen the current one', () => {
  const log = new EventLog([]);
  const sink = recordingSink('crashed', 'dropped');
  const drop = (node: number) => log.emit(KERNEL_EVENTS.dropped, node, ...NONE);
  log.subscribe({
    kinds: ['crashed'],
    on: (event) => [drop(event.node + 1), drop(event.node + 2)],
  });
  log.subscribe(sink);
  log.emit(KERNEL_EVENTS.crashed, 1, ...NONE);
  expect(sink.seen.map(({ id, kind, node }) => [id, kind, node])).toEqual([
    [1, 'crashed', 1],
    [2, 'dropped', 2],
    [3, 'dropped', 3],
  ]);
});

test('events are still dispatched after a sink has thrown', () => {
  const log = new EventLog([]);
  const sink = recordingSink('started');
  log.subscribe({ kinds: ['crashed'], on: () => JSON.parse('') as unknown });
  log.subscribe(sink);
  expect(() => log.emit(KERNEL_EVENTS.crashed, 1, ...NONE)).toThrow();
  log.emit(KERNEL_EVENTS.started, 1, ...NONE);
  expect(sink.seen).toHaveLength(1);
});
