/** A mistake in a filter, matcher or option must throw, because it could make a test pass. */

import '../../src/jest';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventFieldsOf } from '../../src/scenario/model/event-fields';
import {
  checkLinearizability,
  cluster,
  loadRecording,
  loadScenario,
  registerModel,
  runScenario,
  simulation,
} from '../../src/index';
import { clusterInTicks } from '../support/cluster-in-ticks';
import { ROOT } from '../support/cli-program';
import { BASES } from '../support/random-scenarios';
import { scenarioOf } from '../support/yaml-files';

const STORE = clusterInTicks({ nodes: 4, store: true, durationTicks: 150 });
const sim = simulation(STORE, { events: 'messages' }).runUntil(30);
const put = sim.node('n1').put('k', 'v');
const miss = sim.node('n1').read('none');
sim.runUntil(40).crash('n2');
const run = sim.finish();

describe('event filters', () => {
  test('filter by every field', () => {
    const count = (filter: object) => run.events.where(filter).length;
    expect(['n2', '2:0', 'n4'].map((member) => count({ kind: 'removed', member }))).toEqual([
      3, 3, 0,
    ]);
    expect(count({ kind: 'completed', outcome: 'fail', reason: 'no such key' })).toBe(1);
    expect(count({ kind: 'served', key: 'k', version: { counter: 99 } })).toBe(0);
    expect(count({ kind: 'crashed', time: expect.any(Number) as number, key: undefined })).toBe(1);
    expect(run).toHaveEventsInOrder([{ kind: 'removed', member: '2.0.0.0:0' }]);
  });

  test.each<[Record<string, unknown>, string]>([
    [
      { kind: 'removed', memebr: 'n2' },
      'removed events have no field "memebr", did you mean member?',
    ],
    [{ kind: 'crashed', key: 'k' }, 'crashed events have no field "key"'],
    [{ nothing: 1 }, 'the events have no field "nothing"'],
    [{ kind: 'removed', member: 'n9' }, 'there is no n9: nodes are n1 to n4'],
    [{ node: 'c1' }, 'c1 is not a node'],
    [{ node: 'N2' }, '"N2" is not a node name'],
    [{ node: 2 }, 'node: expected a string, but got a number'],
    [{ node: ['n1', 'n2'] }, 'node: expected a string, but got a list'],
    [{ kind: 'ringChanged', added: ['n9'] }, 'there is no n9'],
    [{ kind: 'crashed', time: '10s' }, 'time: "10s" needs a tick length'],
    [{ kind: 'completed', outcome: 'okay' }, 'okay is not one of ok, fail, unknown'],
    [{ kind: 'served', version: { countr: 1 } }, 'did you mean counter?'],
    [{ kind: 'sent', type: 'gosip' }, 'unknown message type "gosip", did you mean gossip?'],
    [{ kind: 'sent', type: 'gossip', message: { key: 'k' } }, 'message: no field "key"'],
  ])('reject %j', (pattern, message) => {
    expect(() => run.events.where(pattern)).toThrow(message);
    for (const event of [pattern, expect.objectContaining(pattern)])
      expect(() => {
        expect(run).not.toHaveEventsInOrder([event]);
      }).toThrow(message);
  });

  test('accept every documented field', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/results.md'), 'utf8');
    const rows = /<!-- events -->([^]*?)<!-- end -->/.exec(page)![1]!.match(/^\| `.*/gm)!;
    const namesIn = (cell = '') => [...cell.matchAll(/`(\w+)`/g)].map(([, name]) => name!);
    const missing = rows.flatMap((row) => {
      const cells = row.split('|');
      return namesIn(cells[1]).flatMap((kind) =>
        namesIn(cells.at(-2))
          .filter((field) => !(field in eventFieldsOf(kind)))
          .map((field) => `${kind}.${field}`),
      );
    });
    expect([rows.length > 40, missing]).toEqual([true, []]);
  });

  test.each(['production', 'lsm', 'vectors', 'coordinator'] as const)(
    'accept the events of a %s run as their own filters',
    (base) => {
      const faults = [{ at: '1s', crash: { nodes: 'n2', restartAfter: '100ms' } }];
      const scenario = scenarioOf(JSON.stringify({ duration: '1500ms', ...BASES[base], faults }));
      const { events } = runScenario(scenario, { events: 'messages' });
      const samples = new Map(
        [...events].map((event) => [`${event.kind} ${'type' in event ? event.type : ''}`, event]),
      );
      for (const event of samples.values()) expect(events.where(event as object)).toEqual([event]);
    },
  );
});

describe('matchers', () => {
  type Call = (...args: unknown[]) => void;
  test.each<[string, unknown[], string]>([
    ['toHaveFalseRemovals', ['n2'], 'takes no arguments'],
    ['toHaveEventsInOrder', [[{ kind: 'crashed' }], [{ kind: 'removed' }]], 'takes one argument'],
    ['toHaveEventsInOrder', [[{ kind: ['crashed'] }]], 'kind: expected a string, but got a list'],
    ['toHaveOutcome', [put, { outcome: 'okay' }], 'expected ok, fail or unknown'],
    ['toHaveOutcome', [put, { reason: 'missing' }], 'reason: cannot be "missing"'],
    ['toHaveOutcome', [put, { value: 1 }], 'value: cannot be 1: expected a string'],
    ['toHaveOutcome', [put, { coordinator: 'n9' }], 'there is no n9'],
    ['toHaveOutcome', [put, expect.objectContaining({ vaule: 'v' })], 'invalid option "vaule"'],
    ['toHaveOutcome', [put, expect.stringMatching(/okay/)], 'accepts none of the outcomes'],
    ['toHaveOutcome', [put, expect.any(Number)], 'cannot match a whole event or operation'],
    ['toHaveEventsInOrder', [[expect.stringMatching(/crash/)]], 'cannot match a whole event'],
    [
      'toHaveEventsInOrder',
      [[{ kind: expect.stringMatching(/crsh/) as unknown }]],
      'accepts no kind',
    ],
    ['toHaveJoined', [expect.any(String)], 'invalid option'],
    ['toHaveRemoved', [{ within: 5 }], 'toHaveRemoved needs a node'],
    ['toHaveOutcome', [{ id: 'step 9' }, 'ok'], 'unknown operation "step 9"'],
    ['outcome', [{ operation: 'step 9', is: 'ok' }], 'no operation has the id "step 9"'],
    ['availability', [{ atLeast: 1, from: 9, to: 8 }], '`from` is after `to`'],
    ['toBeLinearizable', [{ conditions: 'yes' }], 'expected true or false'],
    ['toBeLinearizable', [{}, { budget: 1 }], 'takes one argument for a run'],
    ['viewsAgree', [{ withinTicks: '5s' }], 'viewsAgree.withinTicks: cannot be "5s"'],
    ['availability', [], 'availability.atLeast: is missing'],
    ['noFalseRemovals', [{ except: [9] }], 'there is no n9'],
    ['detectionTime', [{ of: 'suspicion' }], 'needs `first` or `all`'],
    ['sometimes', [{ kind: 'crashed', member: 2 }], 'crashed events have no field "member"'],
    ['sometimes', [{ kind: 'remved' }], 'did you mean removed?'],
    ['sometimes', [{ kind: 'removed', member: 9 }], 'there is no n9'],
  ])('%s rejects %j', (name, args, message) => {
    const negated = expect(run).not as unknown as Readonly<Record<string, Call>>;
    expect(() => {
      negated[name]!(...args);
    }).toThrow(message);
  });

  test.each<[unknown, boolean]>([
    [expect.stringMatching(/fail/), true],
    [expect.not.stringContaining('fail'), false],
    [expect.any(String), true],
    [expect.any(Object), true],
    [expect.not.objectContaining({ outcome: 'ok' }), true],
    [{ asymmetricMatch: (outcome: string) => outcome !== 'fail' }, false],
    [{ asymmetricMatch: ({ key }: { key: string }) => key.startsWith('no') }, true],
  ])('toHaveOutcome applies %p to an outcome or an operation', (matcher, matches) => {
    (matches ? expect(run) : expect(run).not).toHaveOutcome(miss, matcher as object);
  });

  test('a matcher of kinds must accept one that is recorded', () => {
    const kind = expect.stringMatching(/^sent$/) as unknown;
    expect(run).toHaveEventsInOrder([{ kind }]);
    expect(() => {
      expect(simulation(STORE, { events: 'outcomes' })).not.toHaveEventsInOrder([{ kind }]);
    }).toThrow('"sent" events are not recorded');
  });

  test('toHaveOutcome compares the reason', () => {
    expect(run).toHaveOutcome(miss, { reason: 'no such key', coordinator: '1:0' });
    expect(run).not.toHaveOutcome(miss, { reason: 'exists' });
  });

  test('toHaveOutcome accepts an operation of another run only if the request is the same', () => {
    const other = (tick = 30) => simulation(STORE).runUntil(tick);
    expect(run).toHaveOutcome(other().node('n1').put('k', 'v'), 'ok');
    for (const foreign of [
      other().node('n1').read('k'),
      other().node('n1').put('k', 'w'),
      other().node('n2').put('k', 'v'),
      other(31).node('n1').put('k', 'v'),
      { ...run.operations[0]!, key: 'other' },
    ])
      expect(() => {
        expect(run).toHaveOutcome(foreign, 'ok');
      }).toThrow('is from another run');
  });

  test('expect.objectContaining takes the same times and names as a plain pattern', () => {
    const crash = expect.objectContaining({
      kind: 'crashed',
      node: '2:0',
      time: { from: 40 },
    }) as never;
    expect(run).toHaveEventsInOrder([crash]);
    expect(run).toHaveOutcome(put, expect.objectContaining({ coordinator: '1:0' }) as object);
    expect(run.events).toContainEqual(crash);
    expect(() => {
      expect(run.events).not.toContainEqual(crash);
    }).toThrow('Expected value');
    expect(() => {
      expect(run.events).not.toContainEqual({ id: 1, kind: 'started' });
    }).toThrow('compares whole events');
  });

  test('sometimes passes only if the event occurred, even one that the run does not keep', () => {
    const plain = simulation(STORE).runUntil(30);
    expect(plain).sometimes({ kind: 'sent' });
    expect(plain).not.sometimes({ kind: 'crashed' });
  });
});

test.each<[() => unknown, string]>([
  [() => runScenario(STORE, { sead: '7' } as never), 'unknown option "sead", did you mean seed?'],
  [() => runScenario(STORE, '7' as never), 'the options must be an object'],
  [() => run.events.where('crashed' as never), 'the filter must be an object'],
  [() => loadScenario('testcases/read.conf', { protocl: {} } as never), 'did you mean protocol?'],
  [() => loadRecording('none', { event: 'messages' } as never), 'did you mean events?'],
  [() => cluster({ nodes: 3 }, { events: 'messages' } as never), 'unknown option "events"'],
  [() => cluster({ nodes: 3, fault: [] } as never), 'did you mean faults?'],
  [() => cluster({ nodes: 3, store: { w: 1 } } as never), 'use replication: {}'],
  [() => withExtra(cluster({ nodes: 3 }).at('1s'), 'crash', 'n1'), 'too many arguments'],
  [() => withExtra(simulation(STORE).runUntil(9), 'crash', 'n1'), 'unknown option'],
  [() => withExtra(simulation(STORE).runUntil(9).node('n1'), 'increment', 'k', 1), 'too many'],
  [
    () =>
      simulation(STORE)
        .runUntil(9)
        .node('n1')
        .put('k', 'v', 5 as never),
    'must be an object',
  ],
  [() => checkRead({ completedAt: 2 }, { steps: 1 }), 'unknown option "steps"'],
  [() => checkRead({ completeAt: 2 }), 'did you mean completedAt?'],
  [() => checkRead({ end: 2 }), 'none has `completedAt`'],
  [() => test.seeds('42' as never), "but got '42'"],
  [
    () => {
      test.search(STORE, { seeds: 1, fault: true } as never);
    },
    'invalid option "fault"',
  ],
])('library call %# is rejected', (call, message) => {
  expect(call).toThrow(message);
});

function withExtra(target: object, method: string, ...args: unknown[]): unknown {
  const call = Reflect.get(target, method) as (...all: unknown[]) => unknown;
  return call.call(target, ...args, { extra: true });
}

function checkRead(fields: object, options: object = {}): unknown {
  const read = { input: { type: 'read' }, output: 1, invokedAt: 1, ...fields } as const;
  return checkLinearizability(registerModel(), [read], options);
}
