import { writeFileSync } from 'node:fs';
import { fields, loadScenario, protocol, runScenario } from 'ringsim';
import { eventualTimesOf, faultBoundsOf } from '../../src/scenario/model/cluster-plugins';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import diary from './diary';

const a = tempDirectoryPerTest();

const COMMONJS = "const { protocol } = require('ringsim');\nmodule.exports = ";
const MODULE = "import { protocol } from 'ringsim';\nexport default ";

function write(members: string, settings = '', file = 'plugin.js', head = COMMONJS): string {
  a.here.write(file, `${head}protocol({ name: 'plain', ${members} });`);
  a.here.write('x.yaml', `protocol: ./${file}\nduration: 5s\ncluster: { nodes: 2 }\n${settings}`);
  return a.here.at('x.yaml');
}

function runDiary(faults = '[]', definition: typeof diary = diary) {
  const yaml = `duration: 2s\ncluster: { nodes: 2 }\nfaults: ${faults}`;
  writeFileSync(a.here.at('diary.yaml'), yaml);
  return runScenario(loadScenario(a.here.at('diary.yaml'), { protocol: definition }));
}

describe('times', () => {
  const WAITS = `events: { waited: {} }, requests: { ask: {} },
  create(host) {
    async function timed(what, wait) {
      const start = host.monotonicNow();
      const error = await wait().catch(({ message }) => message);
      host.record({ kind: 'waited', what, ticks: host.monotonicNow() - start, error });
    }
    timed('timer', () => new Promise((resolve) => host.setTimer('0.1s', resolve)));
    timed('sleep', () => host.sleep('205ms'));
    timed('call', () => host.call(2, { kind: 'ask' }, '1s'));
    return { onRequest: { ask: () => new Promise(() => {}) } };
  }`;

  test.each([
    ['plugin.js', COMMONJS, '1ms', [100, 205, 1000]],
    ['plugin.mjs', MODULE, '100us', [1000, 2050, 10_000]],
    ['plugin.ts', MODULE, '10ms', [10, 21, 100]],
  ])('of the host become ticks in %s (%#)', (file, head, tick, [timer, sleep, call]) => {
    const { events } = runScenario(loadScenario(write(WAITS, `tick: ${tick}`, file, head)));
    expect(events.where({ event: 'waited', node: 'n1' }).map((each) => each.fields)).toEqual([
      { what: 'timer', ticks: timer },
      { what: 'sleep', ticks: sleep },
      { what: 'call', ticks: call, error: 'n2 did not reply to ask in 1s' },
    ]);
  });

  test('of the definition follow the tick', () => {
    const times = "settleTime: (_, nodes) => `${nodes}s`, maxClockStep: '1s', maxDiskDelay: 7";
    const scenario = loadScenario(write(`create: () => ({}), ${times}`, 'tick: 100us'));
    expect(faultBoundsOf(scenario)).toEqual({ clockStepTicks: 10_000, diskDelayTicks: 7 });
    expect(eventualTimesOf(scenario).settleTicks).toBe(20_007);
  });

  test('that are malformed fail the run, even where a timeout is caught', () => {
    const create = "create(host) { host.call(1, { kind: 'ask' }, '1 month').catch(() => {}); }";
    expect(() => runScenario(loadScenario(write(`requests: { ask: {} }, ${create}`)))).toThrow(
      "expected a number of ticks or a time such as '500ms', not '1 month'",
    );
  });
});

test.each([
  ["settleTime: 'soon'", 'settleTime: expected a number of ticks or a time such as'],
  ["maxClockStep: '0s'", 'maxClockStep: '],
  ['settleTicks: () => 1, settleTime: 1', 'settleTicks: means the same as settleTime'],
  ['eventually: { holds: () => true }', 'settleTime: is required with `eventually`'],
  ['ownsNode: false', 'ownsNode: is always true in `protocol`'],
  ['async: false', 'async: is always true in `protocol`'],
  ['invariant: {}', 'did you mean invariants?'],
  ['events: { elected: { term: 1 } }', 'events.elected.fields: must be an object, as in { fields'],
])('a definition with %s is rejected', (member, error) => {
  expect(() => loadScenario(write(`create: () => ({}), ${member}`))).toThrow(error);
});

test.each([
  ['plugin.js', COMMONJS],
  ['plugin.js', "module.exports = require('ringsim')."],
  ['plugin.js', "const sim = require('ringsim');\nmodule.exports = sim."],
  ['plugin.ts', "import * as sim from 'ringsim';\nexport default sim."],
  [
    'plugin.mjs',
    "import { protocol as define, fields } from 'ringsim';\nconst protocol = define;\nexport default ",
  ],
])('Node.js does not execute %s (%#)', (file, head) => {
  const effect = "process.env.RINGSIM_EXECUTED = 'yes';\n";
  loadScenario(write('create: () => ({})', '', file, effect + head));
  expect(process.env['RINGSIM_EXECUTED']).toBeUndefined();
});

describe('`{}`', () => {
  test('carries any JSON fields in messages, events and records', () => {
    const { events } = runDiary('[{ at: 1s, crash: { nodes: n2, restartAfter: 100ms } }]');
    expect(events.where({ event: 'recalled' })).toMatchObject([
      { node: 'n2', fields: { page: { lines: ['a', null, 1.5] } } },
    ]);
  });

  test('rejects a value that JSON would change', () => {
    const create = "create(host) { host.send(1, { kind: 'note', seen: new Set() }); }";
    expect(() => runScenario(loadScenario(write(`messages: { note: {} }, ${create}`)))).toThrow(
      'note.seen is an object, but must be a JSON value',
    );
  });

  test('works in a search of schedules', async () => {
    write(`messages: { note: {} }, tolerates: ['delay', 'partition'],
    create(host) {
      const seen = [];
      if (host.self === 1) for (const n of [1, 2]) host.send(2, { kind: 'note', n });
      return { onMessage: (_, { n }) => seen.push(n), inspect: () => seen };
    },
    invariants: { inOrder: (nodes) => nodes.get('n2')?.[0] !== 2 }`);
    const { code, stdout } = await runCli(
      a.here,
      'search',
      'x.yaml',
      '--faults',
      '--seeds',
      '5',
      '--no-shrink',
      '--jobs',
      '1',
    );
    expect([code, stdout]).toEqual([1, expect.stringContaining('inOrder')]);
  });
});

describe('where({ event })', () => {
  test('matches the node and the fields', () => {
    const { events } = runDiary();
    const count = (filter: object) => events.where({ event: 'heard', ...filter }).length;
    const matching = [{}, { node: 'n2' }, { id: 7, peer: 'n1' }, { fields: { mood: 'calm' } }];
    expect(matching.map(count)).toEqual([1, 1, 1, 1]);
    const others = [{ node: 'n1' }, { id: 8 }, { mood: 'cross' }, { time: { from: '1s' } }];
    expect(others.map(count)).toEqual([0, 0, 0, 0]);
  });

  test.each([
    [{ event: 'herd' }, 'no plug-in declares the event "herd", did you mean heard?'],
    [{ kind: 'crashed' }, '`event` takes one name and no `kind`'],
    [{ mod: 'calm' }, 'no field "mod", did you mean mood?'],
    [{ mood: 'glad' }, 'heard.mood: '],
    [{ id: '7' }, 'heard.id: expected a number, but got a string'],
    [{ fields: { peer: 1 } }, 'heard.peer: expected a string, but got a number'],
    [{ peer: 'n9' }, 'n9'],
    [{ fields: expect.objectContaining({ id: 7 }) as unknown }, 'its own value or matcher'],
  ])('rejects %j', (filter, error) => {
    expect(() => runDiary().events.where({ event: 'heard', ...filter })).toThrow(error);
  });
});

test('a test can replace a time of an imported definition', () => {
  const { scenario } = runDiary('[]', { ...diary, settleTime: '250ms' });
  expect(eventualTimesOf(scenario).settleTicks).toBe(250);
});

test('types are inferred from the declarations', () => {
  const typed = protocol({
    name: 'typed',
    requests: { vote: { fields: { term: fields.counter }, reply: fields.boolean } },
    events: { elected: {} },
    parameters: { waitTicks: { what: 'Wait.', kind: 'time', min: 1, default: '1s' } },
    create(host, { waitTicks }) {
      // @ts-expect-error the kind is not declared
      host.record({ kind: 'deposed' });
      // @ts-expect-error `term` is a number
      void host.call(1, { kind: 'vote', term: 'one' });
      // @ts-expect-error the unit is unknown
      void host.sleep('1 month');
      host.setTimer('1s', () => void host.sleep(waitTicks));
      return { onRequest: { vote: (_, { term }) => term > 0 }, inspect: () => ({ term: 1 }) };
    },
    // @ts-expect-error the state has no such field
    invariants: { led: (nodes) => [...nodes.values()].some((node) => node.leader === 1) },
    settleTime: ({ waitTicks }) => 2 * waitTicks,
  });
  expect(typed.name).toBe('typed');
});
