import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { loadScenario } from '../../../src/inputs/load-scenario';
import { ClusterState } from '../../../src/viewer/data/cluster-state';
import { buildColumns, indexAfter, findInFlight } from '../../../src/viewer/data/event-columns';
import { findHighlight } from '../../../src/viewer/data/causal-highlight';
import { cluster } from '../../../src/scenario/builder/cluster';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';

const EVERYTHING = { events: 'messages' } as const;
const run = runAsWritten(loadScenario('testcases/singlefailure.conf'), EVERYTHING);
const columns = buildColumns(run.events);
const { at, kind, kinds, cause } = columns;
const [crash] = run.events.where({ kind: 'crashed' });

test('event indexes match ids, and positions on the time axis strictly increase', () => {
  expect(at).toHaveLength(run.counts.events);
  const event = run.events.at(5000)!;
  expect(event).toMatchObject({ id: 5001, kind: kinds[kind[5000]!], cause: cause[5000]! + 1 });
  expect(Math.floor(at[5000]!)).toBe(event.time);
  expect(at.every((moment, i) => i === 0 || moment > at[i - 1]!)).toBe(true);
  expect(indexAfter(at, at[5000]!)).toBe(5001);
});

test('findInFlight returns the messages that were sent but not yet delivered, lost or dropped', () => {
  const place = indexAfter(at, 300.5);
  const open = new Set<number>();
  for (const event of run.events) {
    if (event.id > place) break;
    if (event.kind === 'sent') open.add(event.id - 1);
    else if (['delivered', 'lost', 'dropped'].includes(event.kind)) open.delete(event.cause - 1);
  }
  expect(open.size).toBeGreaterThan(0);
  expect(findInFlight(columns, place)).toEqual([...open]);
});

test('node states are correct when seeking forward and backward', () => {
  const { nodes } = run.scenario.cluster;
  const failed = Number(crash!.node.slice(1));
  const state = new ClusterState(columns, nodes);
  const atEnd = () => {
    state.goTo(at.length);
    return [state.stateOf(failed), state.peerStatus(failed)];
  };
  expect(atEnd()).toEqual(['down', { known: 0, suspected: 0, unknown: 0, removed: nodes - 1 }]);
  state.goTo(crash!.id - 1);
  expect([state.stateOf(failed), state.peerStatus(failed).known]).toEqual(['up', nodes - 1]);
  state.goTo(0);
  expect(state.stateOf(failed)).toBe('not started');
  expect(atEnd()[0]).toBe('down');
});

test("peerStatus counts the live nodes' views of a member", () => {
  const faults: FaultStep[] = [
    { id: 'crash', at: 40, crash: { nodes: [2] } },
    { id: 'pause', at: 60, pause: { nodes: [3] }, for: 40 },
    { id: 'start', at: 120, start: { nodes: [2] } },
  ];
  const told = runAsWritten({ ...cluster({ nodes: 5, durationTicks: 200 }), faults }, EVERYTHING);
  const state = new ClusterState(buildColumns(told.events), 5);
  const up = new Set<string>();
  const views = new Map<string, string>();
  const seenSo = new Set<string>();
  for (const event of told.events) {
    const { kind, node } = event;
    if (kind === 'started' || kind === 'resumed') up.add(node);
    if (kind === 'crashed' || kind === 'paused') up.delete(node);
    if (kind === 'started') views.forEach((_, pair) => pair.startsWith(node) && views.delete(pair));
    if (!('member' in event)) continue;
    views.set(`${node} ${event.member}`, kind);
    state.goTo(event.id);
    for (const member of [1, 2, 3, 4, 5]) {
      const others = [...up].filter((observer) => observer !== `n${member}`);
      const found = others.map((observer) => views.get(`${observer} n${member}`) ?? 'unknown');
      const of = (...kinds: string[]) => found.filter((each) => kinds.includes(each)).length;
      const seen = {
        known: of('joined', 'returned', 'aliveAgain'),
        suspected: of('suspected'),
        unknown: of('unknown'),
        removed: of('removed'),
      };
      expect(state.peerStatus(member)).toEqual(seen);
      for (const [name, count] of Object.entries(seen)) if (count > 0) seenSo.add(name);
    }
  }
  expect(seenSo.size).toBe(4);
});

test("findHighlight returns an event's causes and effects", () => {
  const arrived = run.events.where({ kind: 'delivered' })[100]!;
  const { causes, effects } = findHighlight(columns, arrived.cause - 1);
  expect(effects).toContain(arrived.id - 1);
  expect(causes).not.toContain(arrived.id - 1);
  expect(findHighlight(columns, arrived.id - 1).causes).toContain(arrived.cause - 1);
});
