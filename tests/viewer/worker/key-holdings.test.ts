import { readFileSync } from 'node:fs';
import { runAsWritten, simulation } from '../../../src/api/simulation/create-simulation';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { KeyHoldings } from '../../../src/viewer/worker/key-holdings';
import { cluster } from '../../../src/scenario/builder/cluster';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const seed = '7';
const scenario = pinnedScenarioOf(
  readFileSync('testcases/anomalies/S01-stale-read.fault.yaml', 'utf8'),
  seed,
);
const { events } = runAsWritten(scenario, { seed, events: 'messages' });

test("reports each replica's value when seeking forward and backward", () => {
  const keys = new KeyHoldings(events, scenario);
  const placeOf = (value: string) => {
    return events.where({ kind: 'served', key: 'cart' }).find((event) => event.value === value)!.id;
  };
  const old = { text: '"v0"', state: 'unknown', nodes: [2, 3] };
  const updated = { place: placeOf('v1') + 20, count: 1 };
  const after = keys.at(updated.place, '');
  expect(after).toMatchObject({
    ...updated,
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
  expect(keys.at(updated.place, 'x').rows).toEqual([]);
});

test('shows an expired value as expired while nodes still store it', () => {
  const sim = simulation(cluster({ nodes: 3, store: true }), { seed, events: 'messages' });
  sim.runUntil(150);
  sim.node('n1').create('k', 'v', { ttlTicks: 100 });
  const run = sim.finish();
  const keys = new KeyHoldings(run.events, run.scenario);
  const stateAt = (tick: number) => {
    const place = run.events.where({ kind: 'timer' }).find(({ time }) => time >= tick)!.id;
    return keys.at(place, '').rows[0]!.holdings.map(({ text, state }) => `${text} ${state}`);
  };
  expect(stateAt(200)).toEqual(['"v" pass']);
  expect(stateAt(300)).toEqual(['expired muted']);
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
