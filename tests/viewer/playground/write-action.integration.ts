import { readFileSync } from 'node:fs';
import { createApplication } from '../../../src/application/create-application';
import { History } from '../../../src/history/history';
import { faultBands } from '../../../src/viewer/data/fault-bands';
import type { Action } from '../../../src/viewer/playground/action';
import { convertToYaml, readDraft } from '../../../src/viewer/playground/parse-draft';
import { runToEnd } from '../../../src/run/run-to-end';
import { scriptedResults } from '../../../src/viewer/worker/captions/scripted-results';
import { sweep } from '../../support/trials';
import { scenarioOf, SHIPPED_YAML } from '../../support/yaml-files';
import { act, read, runOf } from './act';

const ADD: Action = { kind: 'add' };
const PUT: Action = { kind: 'put', key: 'k', value: 'v', coordinator: 1 };
const SMALL = 'duration: 60s\ncluster: { nodes: 4, replication: {} }\n';

/** The events before a tick. The notes that each node has at tick 0 shift the ids. */
function pastOf(text: string, tick: number): string[] {
  const history = new History('messages');
  createApplication(scenarioOf(text), '1', [history]).advance(Infinity, tick);
  return history
    .where({})
    .filter(({ kind }) => kind !== 'note')
    .map((event) => JSON.stringify({ ...event, id: 0, cause: 0, sent: 0 }));
}

function resultsOf(text: string): string[] {
  const history = new History('messages');
  const run = runToEnd(scenarioOf(text), '1', [history]);
  return scriptedResults(history, run).map((result) => result.text);
}

const CLIENTS = 'workload: { clients: 2, ratePerClient: 5/s }\n';
const SHORT = 'duration: 3s\ncluster: { nodes: 4, replication: {} }\n';
const PASTS: readonly (readonly [string, string, number])[] = [
  ['clients that start at once in a short run', SHORT + CLIENTS, 2999],
  ['the very end', `${SHORT}faults: [{ every: 1s, pause: { random: 1, for: 10ms } }]`, 3000],
  ['ranges', 'duration: 2s..3s\ncluster: { nodes: 4..9, zones: 3, replication: {} }', 1900],
  ['a start rate that depends on the size', SHORT.replace('nodes: 4', 'nodes: 164'), 50],
  ['production', 'duration: 7s\ncluster: { nodes: 3, preset: production }\n' + CLIENTS, 6500],
  ['ticks', 'tick: course\nduration: 90 ticks\ncluster: { nodes: 4, replication: {} }', 80],
];
const SHIPPED = SHIPPED_YAML.filter(([, text]) => /replication|preset: production/.test(text)).map(
  ([file, text]) => [file, text, Math.min(5200, scenarioOf(text).durationTicks)] as const,
);

test.each(sweep(PASTS, SHIPPED))('actions leave the past as it was with %s', (_, text, at) => {
  const kinds = ['cut', 'pause', 'resume', 'restart', 'crash', 'start'] as const;
  const actions = [ADD, ADD, PUT, read('k'), ...kinds.map((kind) => ({ kind, node: 2 }))];
  const edited = actions.reduce((each, action) => act(each, at, action), text);
  const past = pastOf(text, at);
  expect(past.length).toBeGreaterThan(50);
  expect(pastOf(edited, at)).toEqual(past);
});

test('a run is lengthened until an action has had its effect, and only then', () => {
  expect(act(SMALL, 12_345, { kind: 'crash', node: 2 })).toBe(
    `${SMALL}faults:\n  - { at: 12.345s, crash: n2 }\n`,
  );
  const { events } = runOf(act(SMALL, 60_000, { kind: 'crash', node: 2 }));
  expect(events.where({ kind: 'removed', member: 'n2' })).toHaveLength(3);
  expect(resultsOf(act(SMALL, 59_999, PUT))).toEqual(['The write of "k" through n1 succeeded.']);
});

test.each(['replication: {}', 'replication: {}, ring: auto', 'preset: production'])(
  'a new node gets keys with %s',
  (settings) => {
    const keys = 'keys: { count: 20, preload: true }, to: 6s';
    const text = `duration: 20s\ncluster: { nodes: 3, ${settings} }\nworkload: { clients: 1, thinkTime: 1s, ${keys} }`;
    const { events } = runOf(act(text, 8000, ADD));
    expect(events.where({ kind: 'copied', node: 'n4' })).not.toEqual([]);
  },
);

/** Acts with the partitions of the text's run, as the page does. */
function actAmidCuts(text: string, at: number, action: Action): string {
  const scenario = scenarioOf(text);
  const bands = faultBands(runToEnd(scenario, '1').plan.faults, scenario);
  const cuts = bands.flatMap(({ id, sides, ...band }) =>
    sides !== undefined && at <= band.to ? { ...band, id: id!, sides } : [],
  );
  return act(text, at, action, cuts);
}

test.each([[[6000]], [[3000]], [[6000, 3000, 4000]]])(
  'nodes added at %j do not reconnect a node that is cut off',
  (times) => {
    const cut = act(SMALL, 5000, { kind: 'cut', node: 2 });
    const text = times.reduce((each, at) => actAmidCuts(each, at, ADD), cut);
    expect(text.match(/partition/g)).toHaveLength(1 + times.length);
    const { events } = runOf(text);
    expect(events.where({ kind: 'joined', node: 'n1', member: 'n5' })).toHaveLength(1);
    const heard = events.where({ kind: 'delivered', node: 'n2' });
    expect(
      heard.filter((event) => event.time > 5100 && 'from' in event && event.from !== 'n2'),
    ).toEqual([]);
  },
);

test('a new node keeps the direction and the end of a partition, and its own zone', () => {
  const text = `duration: 60s
cluster: { nodes: 4, zones: 2 }
faults:
  - { at: 9s, partition: { groups: [[n1, n2, n3], n4], oneWay: true, for: 2s } }
  - { at: 20s, partition: { groups: [{ zone: a }, { zone: b }] } }
`;
  expect(actAmidCuts(text, 3000, ADD).split('\n').slice(5, -1)).toEqual([
    '  - { at: 9s, id: cut from n5, partition: { groups: [[n1, n2, n3, n5], [n4]], oneWay: true, for: 2s } }',
    '  - { at: 3s, start: n5 }',
  ]);
});

test('reconnecting one of two nodes also ends its separation from a new node', () => {
  const text = `${SMALL}faults: [{ at: 1s, id: p, partition: { groups: [[n1, n2], [n3, n4]] } }]`;
  const healed = actAmidCuts(actAmidCuts(text, 3000, ADD), 4000, { kind: 'reconnect', node: 1 });
  expect(healed.match(/heal: [\w ]+\w|heal: p/g)).toEqual(['heal: p', 'heal: cut from n5']);
});

test('each result is a sentence, also if there is no answer', () => {
  let text = act(act(SMALL, 5000, read('k', 1)), 6000, PUT);
  text = act(act(text, 7000, read('k', 2)), 8000, { kind: 'pause', node: 2 });
  text = act(act(text, 9000, read('k', 2)), 9000, { kind: 'crash', node: 3 });
  text = act(act(text, 10_000, read('k', 3)), 10_000, { kind: 'cut', node: 1 });
  expect(resultsOf(act(text, 11_000, read('k', 1)))).toEqual([
    'The read of "k" through n1 found no value.',
    'The write of "k" through n1 succeeded.',
    'The read of "k" through n2 returned "v".',
    'The read of "k" through n2 is still waiting when the run ends: n2 is paused.',
    'The read of "k" failed: its coordinator was down.',
    'The read of "k" through n1 failed: no quorum.',
  ]);
});

test.each<[string, Action, string]>([
  ['duration: 60s\ncluster: { nodes: 4 }', PUT, 'stores no keys'],
  [SMALL, read('k'.repeat(1025)), '1024'],
  [`${SMALL}faults: [{ at: 1s, crash: { draw: half } }]`, ADD, 'would change the past'],
  [`${SMALL}faults: &all []`, ADD, 'an anchor'],
])('refuses an action that does not apply to %j', (text, action, why) => {
  expect(() => act(text, 5000, action)).toThrow(why);
});

test.each(['singlefailure.conf', 'read.conf'])('%s converts to the same run', (file) => {
  const draft = { file, text: readFileSync(`testcases/${file}`, 'utf8'), seed: '1' };
  const converted = convertToYaml(draft)!;
  const [before, after] = [draft, converted].map((each) => readDraft(each).scenario!);
  expect(runToEnd(after!, '1').fingerprint).toBe(runToEnd(before!, '1').fingerprint);
  expect(act(converted.text, 90, { kind: 'crash', node: 2 })).toContain('90 ticks, crash: n2');
  expect(() => act(converted.text, 90, PUT)).toThrow(/To write and read/);
});
