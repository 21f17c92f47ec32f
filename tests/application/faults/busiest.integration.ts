import { cluster, type ProgramOptions, type Run } from '../../../src';
import { toFileObject } from '../../../src/scenario/formats/yaml/write';
import { targetsOf } from '../../../src/scenario/model/fault-plan';
import { hostNamesOf } from '../../../src/scenario/model/machines';
import { client, runPrograms, server } from '../../support/programs';

type Faults = NonNullable<ProgramOptions['faults']>;

/** A server leads once it has missed enough heartbeats: first db-3, and then db-2. */
const db = server(
  `import dgram from 'node:dgram';
const self = Number(process.argv[2]);
let missed = 0;
const socket = dgram.createSocket('udp4', () => (missed = 0)).bind(80);
setInterval(() => {
  if (++missed < 3 * (4 - self)) return;
  for (const peer of [1, 2, 3]) if (peer !== self) socket.send('beat', 80, 'db-' + peer);
}, 100);`,
  { name: 'db', copies: 3, args: ['$INDEX'] },
);
const apps = [db, client('await sleep(9000);')];

/** The servers in each target of each executed step. */
const chosen = (run: Run) =>
  run.plan.faults.flatMap(({ rule: _rule, ...step }) =>
    targetsOf(step).map(
      (target) => 'nodes' in target && target.nodes.map(hostNamesOf(run.scenario)).join(),
    ),
  );

test.each<[string, Faults[number], string[]]>([
  ['restarts', { at: '5s', crash: { busiest: true, restartAfter: '1s' } }, ['db-3', 'db-3']],
  ['pauses', { at: '5s', pause: 'busiest' }, ['db-3']],
  [
    'is isolated, and keeps sending',
    { at: '5s', partition: { groups: ['busiest', ['db-1', 'db-2', 'db-3']] } },
    ['db-3', 'db-1,db-2'],
  ],
])('the choice moves to the successor of a leader that %s', (_, first, expected) => {
  const run = runPrograms(apps, { faults: [first, { at: '7s', pause: 'busiest' }] });
  expect(chosen(run)).toEqual([...expected, 'db-2']);
});

test('a list limits the choice to its live servers, and is saved by name', () => {
  const crash = { busiest: ['db-1', 'db-2'], restartAfter: '20s' } as const;
  const run = runPrograms(apps, { faults: [{ every: '1s', from: '1s', to: '3s', crash }] });
  expect(chosen(run)).toEqual(['db-1', 'db-2', '']);
  expect(toFileObject(run.scenario)).toMatchObject({ faults: [{ crash }] });
});

test('inject knows the traffic from before its call', () => {
  const source = `await sleep(1000); await (await import('ringsim/check')).inject({ pause: 'busiest' });`;
  expect(chosen(runPrograms([db, client(source)]))).toEqual(['db-3']);
});

test('a program cannot have the name of the target', () => {
  const named = server(undefined, { name: 'busiest' });
  expect(() => cluster({ apps: [named, ...apps] })).toThrow('busiest is reserved');
});

test('only servers can be chosen', () => {
  for (const busiest of [[], ['client']])
    expect(() => cluster({ apps, faults: [{ at: '1s', crash: { busiest } }] })).toThrow('busiest');
  expect(() =>
    cluster({ nodes: 3, duration: '2s', faults: [{ at: '1s', crash: 'busiest' }] }),
  ).toThrow('needs servers');
});
