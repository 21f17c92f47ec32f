import { runScenario } from '../../../../src/index';
import { memberlistBytes } from '../../../../src/node/membership/swim/wire-size';
import { NO_UPDATES } from '../../../../src/node/membership/swim/updates';
import { cluster } from '../../../../src/scenario/builder/cluster';

const IP_AND_UDP = 28;

/** The bytes of each message that rides on a packet of its own. */
function packets(protocol: 'swim' | 'lifeguard') {
  const scenario = cluster({ nodes: 60, durationTicks: 20_000, membership: { protocol } });
  const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
  const sent = events.where({ kind: 'sent' });
  return sent.filter(({ type }) => !type.startsWith('pushPull')).map(({ bytes }) => bytes);
}

test("memberlist's packets have its sizes and end at its limit, headers included", () => {
  const found = packets('lifeguard');
  expect(Math.min(...found)).toBe(54);
  // There is more news than fits.
  expect(Math.max(...found)).toBeLessThanOrEqual(1400 + IP_AND_UDP);
  expect(Math.max(...found)).toBeGreaterThan(1300 + IP_AND_UDP);
});

test('those of plain SWIM are as long as their encoding', () => {
  expect(Math.min(...packets('swim'))).toBe(7);
});

test('a ping alone has some 50 bytes; what is not of SWIM is not measured', () => {
  expect(memberlistBytes({ kind: 'ping', sequence: 1, updates: NO_UPDATES } as never)).toBe(54);
  expect(memberlistBytes({ kind: 'operation' })).toBeUndefined();
});
