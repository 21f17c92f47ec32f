import '../../src/jest';
import { history, messageOf, observation } from './support/observations';

const story = history().startsTogether(1, 2).at(20).crashes(2).at(40).removes(1, 2);
const run = observation(story.operates(1, 'create', 'k', [1]));

describe('toHaveEventsInOrder', () => {
  test('matches events by a subset of fields and skips events in between', () => {
    expect(run).toHaveEventsInOrder([{ kind: 'crashed', node: 'n2' }, { kind: 'removed' }]);
    expect(run).toHaveEventsInOrder([
      { time: 20, boot: 1 },
      { key: 'k', outcome: 'ok' },
    ]);
  });

  test('requires the given order and matches each event once', () => {
    expect(run).not.toHaveEventsInOrder([{ kind: 'removed' }, { kind: 'crashed' }]);
    expect(run).toHaveEventsInOrder([{ kind: 'started' }, { kind: 'started' }]);
    expect(run).not.toHaveEventsInOrder([{ kind: 'crashed' }, { kind: 'crashed' }]);
    expect(run).not.toHaveEventsInOrder([{ kind: 'started' }, { node: 'n2' }, { time: 99 }]);
  });

  test('accepts asymmetric matchers for events and fields', () => {
    expect(run).toHaveEventsInOrder([
      expect.objectContaining({ kind: 'crashed' }),
      { kind: expect.stringMatching(/^removed$/), time: expect.any(Number), member: 'n2' },
      expect.not.objectContaining({ kind: 'removed' }),
    ]);
    expect(run).not.toHaveEventsInOrder([{ kind: 'crashed', time: expect.any(String) }]);
    expect(run).toHaveEventsInOrder([{ kind: 'crashed' }, expect.anything()]);
    expect(run).not.toHaveEventsInOrder([{ kind: 'completed' }, expect.anything()]);
  });

  test('requires every given field to be present', () => {
    expect(run).not.toHaveEventsInOrder([{ kind: 'crashed', ending: undefined }]);
    expect(run).not.toHaveEventsInOrder([{ time: 20, key: 'k' }]);
  });

  test('reports which events matched and which did not', () => {
    const ordered = [{ kind: 'crashed' }, { kind: 'removed', node: 'n2' }];
    expect(
      messageOf(() => {
        expect(run).toHaveEventsInOrder(ordered);
      }),
    ).toBe(
      [
        'expect(run).toHaveEventsInOrder()',
        '',
        'Expected: 2 events in this order',
        'Received: found    {"boot": 1, "cause": 0, "id": 7, "kind": "crashed", "node": "n2", "time": 20}',
        '          no later event matches {"kind": "removed", "node": "n2"}',
        'Run:      told, seed 7, tick 42',
      ].join('\n'),
    );
    expect(
      messageOf(() => {
        expect(run).toHaveEventsInOrder([{ kind: 'suspected' }]);
      }),
    ).toContain('Received: no event matches {"kind": "suspected"}\n');
    expect(
      messageOf(() => {
        expect(run).not.toHaveEventsInOrder([{ kind: 'crashed' }]);
      }),
    ).toBe(
      [
        'expect(run).not.toHaveEventsInOrder()',
        '',
        'Expected: no matching event',
        'Received: found    {"boot": 1, "cause": 0, "id": 7, "kind": "crashed", "node": "n2", "time": 20}',
        'Run:      told, seed 7, tick 42',
      ].join('\n'),
    );
  });

  test('rejects an event kind that is not recorded, with and without `not`', () => {
    for (const kind of ['lost', 'timer', 'vanished']) {
      const problem = `${JSON.stringify(kind)} events are not recorded; `;
      expect(() => {
        expect(run).toHaveEventsInOrder([{ kind: 'crashed' }, { kind }]);
      }).toThrow(problem);
      expect(() => {
        expect(run).not.toHaveEventsInOrder([{ kind }]);
      }).toThrow(problem);
    }
  });

  test('shows only the last three matched events', () => {
    const started = [{ time: 0 }, { time: 0 }, { time: 0 }, { time: 0 }, { kind: 'note' }];
    const message = messageOf(() => {
      expect(run).toHaveEventsInOrder(started);
    });
    expect(message.split('found    ')).toHaveLength(4);
  });
});

test.each([undefined, [], [null], ['removed'], {}])('rejects %j as a list of events', (events) => {
  const some = observation(history().startsTogether(1, 2));
  expect(() => {
    expect(some).toHaveEventsInOrder(events as never);
  }).toThrow(TypeError);
  expect(() => {
    expect(some).not.toHaveEventsInOrder(events as never);
  }).toThrow(TypeError);
});
