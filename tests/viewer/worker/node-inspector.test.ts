import { loadScenario } from '../../../src/inputs/load-scenario';
import { simulation } from '../../../src/api/simulation/create-simulation';
import { clientAddress } from '../../../src/host/base/address';
import { NodeInspector } from '../../../src/viewer/worker/node-inspector';
import { cluster } from '../../../src/scenario/builder/cluster';
import { createApplication } from '../../../src/application/create-application';

test("returns a node's state when seeking forward and backward", () => {
  const seed = '7';
  const scenario = loadScenario('testcases/anomalies/S01-stale-read.fault.yaml', { seed });
  const sim = simulation(scenario, { seed, events: 'messages' });
  const states = new NodeInspector(() => createApplication(scenario, seed));
  const moments = [8000, 10_010].map((tick) => {
    const state = sim.runUntil(tick).node('n1').inspect();
    return { place: sim.events.length, state };
  });
  const [early, late] = moments;
  expect(late!.state).not.toEqual(early!.state);
  for (const { place, state } of [late!, early!, late!]) expect(states.at(place, 1)).toEqual(state);
});

test("a client-side coordinator's state can be cloned for the page", () => {
  const scenario = cluster({
    nodes: 3,
    store: true,
    coordinator: 'client',
    ring: 'operator',
    durationTicks: 100,
  });
  const state = new NodeInspector(() => createApplication(scenario, '1')).at(500, clientAddress(0));
  expect(state).toMatchObject({ ring: { owners: expect.any(Array) as unknown } });
  expect(structuredClone(state)).toEqual(state);
});
