import { runScenario } from '../../../src/index';
import { memberlistBytes } from '../../../src/membership/swim/wire-size';
import { NO_UPDATES } from '../../../src/membership/swim/table/updates';
import { cluster } from '../../../src/scenario/builder/cluster';

const IP_AND_UDP = 28;

/** The sizes of all messages that are sent as UDP packets. */
function packets(protocol: 'swim' | 'lifeguard') {
  const scenario = cluster({ nodes: 60, durationTicks: 20_000, membership: { protocol } });
  const { events } = runScenario(scenario, { seed: '1', events: 'messages' });
  const sent = events.where({ kind: 'sent' });
  return sent.filter(({ type }) => !type.startsWith('pushPull')).map(({ bytes }) => bytes);
}

test("Lifeguard packets have memberlist's sizes and respect its limit, headers included", () => {
  const found = packets('lifeguard');
  expect(Math.min(...found)).toBe(54);
  // More updates are queued than fit in a packet.
  expect(Math.max(...found)).toBeLessThanOrEqual(1400 + IP_AND_UDP);
  expect(Math.max(...found)).toBeGreaterThan(1300 + IP_AND_UDP);
});

test('plain SWIM packets have their encoded size', () => {
  expect(Math.min(...packets('swim'))).toBe(7);
});

test('an empty ping has 54 bytes, and non-SWIM messages are not measured', () => {
  expect(memberlistBytes({ kind: 'ping', sequence: 1, updates: NO_UPDATES } as never)).toBe(54);
  expect(memberlistBytes({ kind: 'operation' })).toBeUndefined();
});
