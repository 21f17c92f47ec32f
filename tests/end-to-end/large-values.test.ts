/** Binary values of the maximum size, on a network with a much smaller message limit. */

import { type FaultStep, InputError, simulation } from '../../src/index';
import { clusterInTicks } from '../support/cluster-in-ticks';

const MEGABYTE = 1024 * 1024;

/** All 256 byte values. */
const BYTES = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code)).join('');
const LARGEST = BYTES.repeat(MEGABYTE / 256);

const scenario = clusterInTicks({
  nodes: 4,
  durationTicks: 300,
  store: { replicas: 3, readQuorum: 2, writeQuorum: 2 },
  ring: { policy: 'operator' },
  storage: { kind: 'log', fsync: 'always', snapshotEvery: 2 },
});

test('a value of the maximum size survives a restart of all nodes', () => {
  const nodes = [1, 2, 3, 4];
  const restart: FaultStep = { id: 'power', at: 100, crash: { nodes }, restartAfter: 10 };
  const sim = simulation({ ...scenario, faults: [restart] }, { seed: '1' });
  sim.runUntil(50).node('n1').put('k', LARGEST);
  sim.runUntil(150).node('n3').read('k');
  const [put, read] = [...sim.finish().events.where({ kind: 'completed' })];
  expect([put?.outcome, read?.outcome]).toEqual(['ok', 'ok']);
  expect(read?.value === LARGEST).toBe(true);
});

test.each([
  ['a value', 'k', `${LARGEST}v`],
  ['a key', 'k'.repeat(1025), 'v'],
])('%s over the size limit is rejected', (_, key, value) => {
  const sim = simulation(scenario, { seed: '1' });
  const node = sim.runUntil(50).node('n1');
  expect(() => node.put(key, value)).toThrow(InputError);
});
