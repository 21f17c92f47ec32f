/** The type check fails if a line that is marked as an error compiles. */

import {
  createView,
  DROP_REASONS,
  type EventSink,
  type EventView,
  recordEvent,
} from '../../../src/host/base/events';

test('a subscriber can name only declared kinds, and only the fields of each kind', () => {
  const read: unknown[] = [];
  const sink: EventSink = {
    // @ts-expect-error -- misspelled kind
    kinds: ['joind'],
    on(event) {
      if (event.kind !== 'joined') return;
      read.push(event.data.member satisfies number);
      // @ts-expect-error -- misspelled field
      read.push(event.data.membr);
      // @ts-expect-error -- only messages have a size
      read.push(event.bytes);
    },
  };
  sink.on(createView({ kind: 'joined', data: { member: 2 } }));
  expect(read[0]).toBe(2);
});

test('a node can record only declared kinds, with all their fields', () => {
  const host = { record: jest.fn() };
  recordEvent(host, { kind: 'suspected', member: 2 });
  // @ts-expect-error -- misspelled kind
  recordEvent(host, { kind: 'suspect', member: 2 });
  // @ts-expect-error -- misspelled field
  recordEvent(host, { kind: 'suspected', membr: 2 });
  // @ts-expect-error -- missing field
  recordEvent(host, { kind: 'joined', member: 2 });
  expect(host.record).toHaveBeenNthCalledWith(1, { kind: 'suspected', member: 2 });
});

test('a copy keeps the named fields', () => {
  const event = createView({ kind: 'dropped', a: 3, b: DROP_REASONS.indexOf('cut'), c: 7 });
  const { to, reason, messageType } = event.copy() as EventView<'dropped'>;
  expect(event.copy()).not.toBe(event);
  expect([to, reason, messageType]).toEqual([3, 'cut', 7]);
});
