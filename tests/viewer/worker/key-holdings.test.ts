import { readFileSync } from 'node:fs';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { viewedRun } from './viewed-run';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const seed = '7';
const scenario = pinnedScenarioOf(
  readFileSync('testcases/anomalies/S01-stale-read.fault.yaml', 'utf8'),
  seed,
);
const { history: events, keys } = viewedRun(scenario, seed);

test("reports each replica's value when seeking forward and backward", () => {
  const placeOf = (value: string) => {
    return events.where({ kind: 'served', key: 'cart' }).find((event) => event.value === value)!.id;
  };
  const old = { text: '"v0"', state: 'unknown', nodes: [2, 3] };
  const updated = { place: placeOf('v1') + 20 };
  const after = keys.at(updated.place, '');
  expect(after).toMatchObject({
    count: 1,
    rows: [{ key: 'cart', holdings: [{ text: '"v1"', nodes: [1], state: 'pass' }, old] }],
  });
  expect(keys.at(placeOf('v0'), 'car').rows).toEqual([
    {
      key: 'cart',
      holdings: [
        { text: '"v0"', nodes: [3], state: 'pass', isStored: true },
        { text: 'missing', nodes: [1, 2], state: 'muted', isStored: false },
      ],
    },
  ]);
  expect(keys.at(updated.place, '')).toEqual(after);
  expect(keys.at(updated.place, 'x')).toMatchObject({ rows: [], count: 0, total: 1 });
});

test('shows an expired value as expired while nodes still store it', () => {
  const { history, keys } = viewedRun(`duration: 2s
cluster: { nodes: 3, replication: {} }
workload: { operations: [{ at: 1500ms, operation: create, key: k, value: v, ttl: 100ms }] }`);
  const stateAt = (tick: number) => {
    const place = history.where({}).findLast(({ time }) => time <= tick)!.id;
    return keys.at(place, '').rows[0]!.holdings.map(({ text, state }) => `${text} ${state}`);
  };
  expect(stateAt(1550)).toEqual(['"v" pass']);
  expect(stateAt(1900)).toEqual(['expired muted']);
});

test('replies are attributed to the key of their request', () => {
  const { key, keys, types, subtype, kinds, kind } = buildColumns(events);
  const reply = types.indexOf('replicaReply');
  const heartbeat = types.indexOf('gossip');
  const ofType = (type: number) => {
    const places = [...subtype.keys()].filter(
      (i) => subtype[i] === type && kinds[kind[i]!] === 'sent',
    );
    return new Set(places.map((i) => keys[key[i]!]));
  };
  expect(ofType(reply)).toEqual(new Set(['cart']));
  expect(ofType(heartbeat)).toEqual(new Set(['']));
});
