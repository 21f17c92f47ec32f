/** Hybrid clocks under a high write rate, with correct clocks and with one fast clock. */

import { runScenario } from '../../src/index';
import { pinnedScenarioOf } from '../support/pinned-settings';

/** Ten clients write 3,000 times per second, which is three times per tick. */
function writes(faults: string, more = ''): string {
  return `
duration: 4s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2, clock: hybrid${more} } }
workload:
  clients: 10
  ratePerClient: 300/s
  keys: 20
  mix: { put: 100% }
  from: 2s
  to: 3s
faults: ${faults}
`;
}

test.each([
  [0, '[]'],
  [300, '[{ at: 1s, clock: { nodes: n2, step: 300ms } }]'],
])('timestamps lead true time by at most the clock skew of %i ms', (apart, faults) => {
  const run = runScenario(pinnedScenarioOf(writes(faults), '1'), { seed: '1' });
  const ended = [...run.events.where({ kind: 'completed' })];
  expect(ended.length).toBeGreaterThan(1500);
  const ahead = ended.map(({ time, version }) => version.timestamp - time);
  expect(Math.max(...ahead)).toBeLessThanOrEqual(apart);
  // The bound is nearly reached, because the fast clock's timestamps propagate.
  expect(Math.max(...ahead)).toBeGreaterThan(apart - 10);
});

test('a clock beyond maxClockOffset has its writes rejected and does not advance other clocks', () => {
  const ahead = '[{ at: 1s, clock: { nodes: n2, step: 1h } }]';
  const run = runScenario(pinnedScenarioOf(writes(ahead, ', maxClockOffset: 50ms'), '1'), {
    seed: '1',
  });
  const ended = [...run.events.where({ kind: 'completed' })];
  const byIt = ended.filter(({ node }) => node === 'n2');
  expect(new Set(byIt.map(({ reason }) => reason))).toEqual(new Set(['clock ahead']));
  const byOthers = ended.filter(({ node, outcome }) => node !== 'n2' && outcome === 'ok');
  expect(byOthers.length).toBeGreaterThan(1500);
  const most = Math.max(...byOthers.map(({ time, version }) => version.timestamp - time));
  expect(most).toBeLessThanOrEqual(50);
});
