import { cluster, fields, keyValueStore, runScenario, type ScheduleSpec } from 'ringsim';
import { replayScenario } from '../../src/history/replay-scenario';

/** A put broadcasts its value, syncs it, and sets a timer that the message `cancel` cancels. */
function run(schedule: ScheduleSpec, more = {}) {
  const seen: string[] = [];
  const note = { fields: { value: fields.text(9) } };
  const store = keyValueStore({
    name: 'notes',
    messages: { note },
    records: { note },
    create: (host) => {
      const see = (what: string) => seen.push(`${host.monotonicNow()} n${host.self} ${what}`);
      for (const { value } of host.disk.recovered) see(`recovered ${value}`);
      let timer = 0;
      return {
        onOperation({ key, value }) {
          if (key === 'send') host.send(3 - host.self, { kind: 'note', value });
          if (key === 'timer') timer = host.setTimer(10, () => see(`timer ${value}`));
          if (key !== 'disk') return;
          host.disk.append({ kind: 'note', value });
          host.disk.sync(() => see(`synced ${value}`));
        },
        onMessage(_, { value }) {
          see(value);
          if (value === 'cancel') host.cancel(timer);
        },
      };
    },
  });
  const result = runScenario(
    cluster({ nodes: 2, duration: '99ms', replication: {}, schedule, ...more }, { store }),
  );
  return { seen, result };
}

const put = (tick: number, key: string, value: string, to: 'n1' | 'n2' = 'n1') =>
  ({ at: `${tick}ms`, operation: 'put', key, value, to }) as const;
const deliver = (tick: number) =>
  ({ at: `${tick}ms`, deliver: 'note', from: 'n1', to: 'n2' }) as const;

test('steps reorder, duplicate and lose messages', () => {
  const { seen, result } = run({
    until: '50ms',
    steps: [
      ...[put(1, 'send', 'a'), put(1, 'send', 'b'), put(2, 'send', 'lost'), put(3, 'send', 'c')],
      deliver(10),
      { ...deliver(11), sentBy: '1ms', skip: 1, duplicate: true },
      ...[12, 13, 14].map((tick) => ({ ...deliver(tick), sentBy: '1ms' as const })),
    ],
  });
  expect(seen).toEqual(['10 n2 c', '11 n2 a', '12 n2 b', '13 n2 a']);
  expect(result.idleSteps).toEqual([{ id: 'schedule step 9', why: 'no such message' }]);
  expect(result.counts.network).toMatchObject({ duplicated: 1, dropped: { cut: 1 } });
});

test('a message arrives by itself after maxDelay, also after the end', () => {
  const steps = [put(1, 'send', 'a'), put(9, 'send', 'b')];
  expect(run({ maxDelay: '5ms', until: '11ms', steps }).seen).toEqual(['6 n2 a', '14 n2 b']);
});

test("a message outlives its receiver's restart, and a replay repeats each step once", () => {
  const { seen, result } = run({
    steps: [put(1, 'send', 'a'), { at: '5ms', restart: 'n2' }, deliver(9)],
  });
  expect(seen).toEqual(['9 n2 a']);
  expect(runScenario(replayScenario(result)).fingerprint).toBe(result.fingerprint);
});

test('a timer is never early, and is late only during a pause', () => {
  const wakes = [5, 30].map((tick) => ({ at: `${tick}ms`, wake: 'n1' }) as const);
  const steps = [put(1, 'timer', 'a'), ...wakes, put(40, 'timer', 'b')];
  expect(run({ steps: steps.filter((step) => 'key' in step) }).seen).toEqual([
    '11 n1 timer a',
    '50 n1 timer b',
  ]);
  expect(run({ pause: true, until: '70ms', steps }).seen).toEqual([
    '30 n1 timer a',
    '70 n1 timer b',
  ]);
});

test('a wake or sync that does not apply says why', () => {
  const { result } = run({
    pause: true,
    steps: [
      { at: '1ms', wake: 'n1' },
      { at: '2ms', wake: 'n1' },
      { at: '3ms', sync: 'n1' },
    ],
  });
  expect(result.idleSteps.map(({ why }) => why)).toEqual([
    'no timer was due',
    'the disk was not stalled',
  ]);
});

test('overdue timers follow a message at once, unless it cancels them', () => {
  const timers = [put(1, 'timer', 'a', 'n2'), put(2, 'timer', 'b', 'n2')];
  const steps = [...timers, put(3, 'send', 'cancel'), deliver(30)];
  expect(run({ pause: true, steps }).seen).toEqual(['30 n2 cancel', '30 n2 timer a']);
});

test.each([
  [{ sync: 'n1' }, ['9 n1 synced a']],
  [{ restart: 'n1' }, ['10 n1 recovered a']],
  [{ restart: 'n1', unsynced: 'lost' }, []],
] as const)('a stalled sync ends with %j', (end, seen) => {
  const steps = [{ at: '1ms', stall: 'n1' }, put(2, 'disk', 'a'), { at: '9ms', ...end }] as const;
  expect(run({ steps }).seen).toEqual(seen);
});

test.each([
  [[{ at: '1ms' }], 'needs an action'],
  [[{ at: '1ms', deliver: 'note', to: 'n1' }], '`deliver` needs `from`'],
  [[{ ...deliver(1), deliver: 'nope' }], 'unknown message kind "nope"'],
  [[{ ...deliver(1), wake: 'n1' }], 'cannot be combined with `deliver`'],
  [[deliver(2), deliver(1)], 'must not be before `from` or the previous step'],
  [[{ at: '1ms', wake: 'n1' }], 'needs `pause: true`'],
  [[deliver(60)], 'must not be before `from` or the last step'],
] as const)('rejects %j', (steps, message) => {
  expect(() => run({ until: '50ms', steps })).toThrow(message);
});

describe('without times', () => {
  const ask = (key: string, value: string) => ({ operation: 'put', key, value, to: 'n1' }) as const;
  const note = { deliver: 'note', from: 'n1', to: 'n2' } as const;

  test('each step takes a tick, even past the duration, and a missing message is skipped', () => {
    const { seen, result } = run({
      steps: [
        ...[ask('send', 'a'), ask('send', 'b'), { restart: 'n2' } as const],
        ...[{ ...note, skip: 1, duplicate: true }, note, note, note],
        ...[{ wait: '1s' } as const, ask('send', 'late'), note],
      ],
    });
    expect(seen).toEqual(['3 n2 a', '4 n2 b', '5 n2 a', '1009 n2 late']);
    expect(result.idleSteps).toEqual([{ id: 'schedule step 7', why: 'no such message' }]);
    expect(runScenario(replayScenario(result)).fingerprint).toBe(result.fingerprint);
  });

  test.each([
    [{ wake: 'n1' }, true, [10, 11]],
    [{ wake: 'n1', once: true }, true, [10, 50]],
    [{ wait: '20ms' }, true, [50, 50]],
    [{ wait: '20ms' }, false, [10, 11]],
  ] as const)('after %j, with pause %s, timers fire at %j', (step, pause, ticks) => {
    const steps = [ask('timer', 'a'), ask('timer', 'b'), step];
    const { seen } = run({ pause, until: '50ms', steps });
    expect(seen).toEqual([`${ticks[0]} n1 timer a`, `${ticks[1]} n1 timer b`]);
  });

  test.each([
    [{ sync: 'n1' }, ['3 n1 synced a', '3 n1 synced b']],
    [{ restart: 'n1' }, ['4 n1 recovered a']],
    [{ restart: 'n1', unsynced: 'lost' }, []],
  ] as const)('a stall that ends with %j gives %j', (step, seen) => {
    const steps = [{ stall: 'n1' } as const, ask('disk', 'a'), ask('disk', 'b'), step];
    expect(run({ steps }).seen).toEqual(seen);
  });

  test('a message cancels a timer that became due during a pause fault', () => {
    const steps = [
      ask('timer', 'a'),
      { ...ask('send', 'cancel'), to: 'n2' },
      { ...note, from: 'n2', to: 'n1' },
    ] as const;
    const faults = [{ at: '1ms', pause: { nodes: 'n1', for: '20ms' } }];
    expect(run({ steps }, { faults }).seen).toEqual(['21 n1 cancel']);
  });

  test.each([
    [false, ['22 n1 timer a']],
    [true, []],
  ])('with wakeOnly %s, a node that runs with an overdue timer sees %j', (wakeOnly, seen) => {
    const steps = [ask('timer', 'a'), { wait: '20ms' } as const, ask('send', 'b')];
    expect(run({ pause: true, wakeOnly, steps }).seen).toEqual(seen);
  });

  test('an operation waits for its client', () => {
    const steps = [ask('disk', 'a'), ask('disk', 'b')];
    const { seen } = run({ clientsFrom: '20ms', clientTimeout: '30ms', steps });
    expect(seen).toEqual(['20 n1 synced a', '50 n1 synced b']);
  });

  test.each<[ScheduleSpec, string]>([
    [{ steps: [note, deliver(5)] }, 'is allowed only if every step has `at`'],
    [{ steps: [deliver(5), note] }, 'needs `at`, because the first step has it'],
    [{ steps: [{ at: '1ms', wait: '1ms' }] }, 'is allowed only if no step has `at`'],
    [{ seed: 1, steps: [deliver(5)] }, 'is allowed only if no step has `at`'],
  ])('%j is rejected', (schedule, problem) => {
    expect(() => run(schedule)).toThrow(problem);
  });
});
