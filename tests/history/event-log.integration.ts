import { EventLogWriter, readEventLine, readHeader } from '../../src/history/event-log';
import { MessageTracker } from '../../src/explain/trace/message-tracker';
import { EventLogComparer } from '../../src/history/event-log-comparer';
import { EVENT_LEVELS } from '../../src/history/history';
import { runScenario } from '../../src/index';
import { cluster } from '../../src/scenario/builder/cluster';
import { type EventView, createView, type EventName } from '../../src/host/base/events';
import { ALL_KINDS } from '../support/course-runs';
import { EVERY_ACTION } from '../support/every-action';
import { runWith } from '../support/random-plans';
import { scenarioOf } from '../support/yaml-files';

const named = { scenario: 'a "b"\u202e', seed: '3', level: 'messages' } as const;

function linesOf(maxLog: number): string[] {
  const lines: string[] = [];
  const sink = new EventLogWriter(named, maxLog, (line) => lines.push(line));
  runWith(EVERY_ACTION, '3', [sink]);
  sink.finish();
  return lines;
}

test('the messages level includes every event kind', () => {
  expect([...EVENT_LEVELS.messages].sort()).toEqual([...ALL_KINDS].sort());
});

test('the log has a header, one line per event and a footer', () => {
  const lines = linesOf(Infinity);
  expect(readHeader('file', lines[0]!)).toEqual({ format: 'ringsim events', version: 5, ...named });
  const { events } = runScenario(EVERY_ACTION, { seed: '3', events: 'messages' });
  const read = lines.slice(1, -1).map((line) => readEventLine('file', line));
  expect(read).toEqual(JSON.parse(JSON.stringify([...events])));
  expect(JSON.parse(lines.at(-1)!)).toEqual({ kept: read.length, leftOut: 0 });
  expect(readEventLine('file', lines.at(-1)!)).toBeUndefined();
  expect(lines.filter((line) => /[\p{Cc}\p{Bidi_Control}]/u.test(line))).toEqual([]);
});

test('the events of per-key consensus can be read back', () => {
  const scenario = scenarioOf(`duration: 2s
cluster: { nodes: 3, preset: production }
workload: { clients: 2, from: 1s, thinkTime: 50ms, keys: 1, mix: { read: 50%, increment: 50% } }`);
  const lines = Array.from(runScenario(scenario, { events: 'protocol' }).events, (event) =>
    JSON.stringify(event),
  );
  const kinds = lines.map((line) => readEventLine(line, line)!.kind);
  expect(kinds).toEqual(expect.arrayContaining(['promised', 'proposed']));
});

test('format 4 has the effect of a fault only in its text, from which the reader recovers it', () => {
  const scenario = scenarioOf(`duration: 6s
cluster: { nodes: 3, preset: production }
faults:
  - { at: 2s, backup: n1 }
  - { at: 2s, clock: { nodes: n2, step: -1s, drift: 10000ppm } }
  - { at: 2s, disk: { nodes: n2, slow: 5ms, full: false, fails: [], rot: log, bytes: [0, 9] } }
  - { at: 3s, restore: n1 }
  - { at: 4s, stop: n3 }`);
  const [old, current] = [4, 5].map((version) => {
    const lines: string[] = [];
    const of = { ...named, level: 'outcomes', version } as const;
    runWith(scenario, '3', [new EventLogWriter(of, Infinity, (line) => lines.push(line))]);
    return lines.filter((line) => line.startsWith('{"kind":"changed"'));
  });
  expect(old!.join()).not.toContain('"fault"');
  const events = current!.map((line) => JSON.parse(line) as unknown);
  expect(events).toMatchObject([
    { fault: 'backup' },
    { fault: 'clock', stepTicks: -1000, driftPpm: 10_000 },
    { fault: 'disk', slowTicks: 5, full: false, fails: [], rot: 'log' },
    { fault: 'restore' },
    { fault: 'stop' },
  ]);
  for (const lines of [old!, current!])
    expect(lines.map((line) => readEventLine('file', line))).toEqual(events);
});

test('events beyond the limit are counted but not written', () => {
  const all = linesOf(Infinity);
  const some = linesOf(10);
  expect(some.slice(0, 11)).toEqual(all.slice(0, 11));
  expect(JSON.parse(some.at(-1)!)).toEqual({ kept: 10, leftOut: all.length - 12 });
  expect(some).toHaveLength(12);
});

test('a newer format version is rejected with both version numbers', () => {
  const header = JSON.stringify({ format: 'ringsim events', version: 7, ...named });
  expect(() => readHeader('file', header)).toThrow(
    'file: version 7 of the format "ringsim events" is too new for this ringsim, which uses version 5; upgrade ringsim',
  );
});

/** Reruns the scenario and compares its events with a saved log. */
function compared(lines: readonly string[]): EventLogComparer {
  let at = 0;
  const next = () => {
    const line = lines[++at];
    return line === undefined ? undefined : { place: `file:${at + 1}`, line };
  };
  const recorded = new EventLogComparer(readHeader('file:1', lines[0]!), next);
  runWith(EVERY_ACTION, '3', [recorded]);
  recorded.finish();
  return recorded;
}

test('a rerun is compared with a saved log, even a truncated one', () => {
  const lines = linesOf(Infinity);
  expect(compared(lines).difference).toBeUndefined();
  expect(compared(linesOf(10)).difference).toBeUndefined();
  const other = lines[40]!.replace(/"time":\d+/, '"time":9999');
  const changed = [...lines.slice(0, 40), other, ...lines.slice(41)];
  expect(compared(changed).difference).toEqual({ before: other, now: lines[40] });
  const longer = [...lines.slice(0, -1), other, lines.at(-1)!];
  expect(compared(longer).difference).toEqual({ before: other, now: undefined });
});

const view = <K extends EventName>(kind: K, id: number, cause: number, time: number) => {
  return createView({ kind, id, cause, time, node: 1, a: 2, b: 4, c: 3 }) as EventView<K>;
};

test('a delivered message stays delivered when its duplicate is dropped', () => {
  const messages = new MessageTracker();
  const message = messages.track(view('sent', 5, 0, 1))!;
  expect(messages.recordFate(view('delivered', 6, 5, 3))).toBe(message);
  expect(messages.recordFate(view('dropped', 7, 5, 9))).toBeUndefined();
  expect(message).toMatchObject({ from: 'n1', to: 'n2', fate: 'arrived', fateAt: 3 });
  messages.track(view('sent', 8, 0, 1));
  expect(messages.recordFate(view('dropped', 9, 8, 1))).toMatchObject({ fate: 'cut' });
});

test('version 3 logs are readable, although they lack message contents', () => {
  const header = {
    format: 'ringsim events',
    version: 3,
    scenario: 's',
    seed: '1',
    level: 'messages',
  };
  expect(readHeader('file', JSON.stringify(header))).toEqual(header);
  const sent = {
    kind: 'sent',
    id: 1,
    time: 0,
    node: 'n1',
    cause: 0,
    to: 'n2',
    type: 'ping',
    bytes: 7,
  };
  expect(readEventLine('file', JSON.stringify(sent))).toEqual(sent);
  const renamed = { kind: 'outsiderStarted', id: 2, time: 0, node: 'n6', cause: 0, boot: 1 };
  expect(readEventLine('file', JSON.stringify(renamed))).toMatchObject({ kind: 'clientStarted' });
});

test('ringChanged events are readable with or without replacement fields', () => {
  const changed = {
    kind: 'ringChanged',
    id: 1,
    time: 0,
    node: 'n1',
    cause: 0,
    epoch: 2,
    checksum: 7,
    coordinator: 'n1',
    boot: 1,
    added: ['n4'],
    taken: [],
    moving: [],
  };
  const places = [{ node: 'n4', of: 'n3' }];
  const without = { ...changed, places: [], replacing: [] };
  const placed = { ...changed, places, replacing: places };
  expect(readEventLine('file', JSON.stringify(changed))).toEqual(without);
  expect(readEventLine('file', JSON.stringify(placed))).toEqual(placed);
  const wrong = JSON.stringify({ ...placed, places: ['n4'] });
  expect(() => readEventLine('file', wrong)).toThrow('expected an event or the footer');
});

test('the zone of a node that joined survives a round trip', () => {
  const scenario = scenarioOf(`duration: 6s
cluster: { nodes: 4, preset: production, zones: 3, later: [n4] }
faults: [{ at: 2s, start: n4 }]`);
  const [changed] = runScenario(scenario, { seed: '1' }).events.where({ kind: 'ringChanged' });
  expect(changed!.zones).toEqual([{ node: 'n4', zone: 'a' }]);
  expect(readEventLine('file', JSON.stringify(changed))).toEqual(changed);
});

test('sent events include the message contents, with node names', () => {
  const membership = { protocol: 'swim' } as const;
  const scenario = cluster({ nodes: 3, durationTicks: 3000, membership, store: true });
  const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
  const sent = events.where({ kind: 'sent' });
  const { message, node } = sent.find(({ type }) => type === 'pushPull')!;
  expect(message).toMatchObject({ updates: [{ state: 'alive', member: node, incarnation: 0 }] });
  for (const each of sent) expect(JSON.parse(JSON.stringify(each))).toEqual(each);
});

describe('the version field', () => {
  const RECORD_VERSION = { timestamp: 3, storageId: 1, counter: 1 };

  /** Writes one event to a log and reads it back. */
  function roundTrip(kind: string, fields: object) {
    const lines: string[] = [];
    const writer = new EventLogWriter(named, Infinity, (line) => lines.push(line));
    writer.on(createView({ kind, id: 5, cause: 4, time: 7, node: 1, data: { kind, ...fields } }));
    return readEventLine('file', lines[1]!);
  }

  test('of a storageNewer event is a file format number', () => {
    const fields = { file: 'log', version: 9 };
    const common = { kind: 'storageNewer', id: 5, cause: 4, time: 7, node: 'n1' };
    expect(roundTrip('storageNewer', fields)).toEqual({ ...common, ...fields });
    expect(() => roundTrip('storageNewer', { ...fields, version: RECORD_VERSION })).toThrow(
      'expected an event',
    );
  });

  test.each(['served', 'completed', 'purged', 'recalled'])(
    'of a %s event must be a record version, not a number',
    (kind) => {
      const fields = { key: 'k', version: RECORD_VERSION };
      expect(roundTrip(kind, fields)).toMatchObject({ kind, ...fields });
      expect(() => roundTrip(kind, { ...fields, version: 9 })).toThrow('expected an event');
    },
  );
});
