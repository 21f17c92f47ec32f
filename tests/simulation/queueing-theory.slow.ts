/** Compares one node under Poisson arrivals with the formulas for the M/D/1 queue. */

import { RandomRoot } from '../../src/simulation/random';
import { scripted, simulation } from '../support/toy-protocol';

/** Long enough that rounding the arrivals to ticks does not matter. */
const SERVICE = 1000;

/** Waits and queue lengths come from the times of events, and not from what the CPU reports. */
function serve(load: number, messages: number, queue = 10_000) {
  const kernel = simulation(scripted({}), {
    cpu: { perMessageTicks: SERVICE, queue, urgentKinds: undefined },
    hasFingerprint: false,
  });
  const random = new RandomRoot('M/D/1').stream('arrivals');
  const gaps = Float64Array.from({ length: messages }, () =>
    Math.round((-SERVICE / load) * Math.log(1 - random.between(0, 1))),
  );
  const duration = gaps.reduce((sum, gap) => sum + gap);
  const arrivals = new Map<number, number>();
  const sums = { handled: 0, wait: 0, reportedWait: 0, undelayed: 0, leftBehind: 0 };
  kernel.subscribe({ kinds: ['sent'], on: ({ id, time }) => arrivals.set(id, time + 1) });
  kernel.subscribe({
    kinds: ['delivered'],
    on: ({ time, cause, data }) => {
      const wait = time - arrivals.get(cause)! - SERVICE;
      arrivals.delete(cause);
      sums.handled++;
      sums.wait += wait;
      sums.reportedWait += data!.waitTicks;
      sums.leftBehind += data!.queued;
      if (wait === 0) sums.undelayed++;
    },
  });
  const sampled = { count: 0, length: 0 };
  const sample = () => {
    sampled.count++;
    sampled.length += kernel.cpuOf(1)!.length;
    kernel.at(kernel.now + 1009, 'application', sample);
  };
  const message = { kind: 'begin' };
  let sent = 0;
  const send = () => {
    kernel.send(2, 1, message);
    if (++sent < messages) kernel.at(kernel.now + gaps[sent]!, 'application', send);
  };
  kernel.start(1);
  send();
  sample();
  kernel.advance(duration);
  return { ...sums, kernel, duration, meanLength: sampled.length / sampled.count };
}

function expectWithin(share: number, actual: number, expected: number): void {
  expect(actual).toBeGreaterThan((1 - share) * expected);
  expect(actual).toBeLessThan((1 + share) * expected);
}

// The mean wait of a busy queue converges slowly, so it needs more messages and a wider tolerance.
describe.each([
  [0.3, 100_000, 0.04],
  [0.6, 100_000, 0.05],
  [0.9, 600_000, 0.08],
])('at a load of %d', (load, messages, tolerance) => {
  let found: ReturnType<typeof serve>;
  beforeAll(() => {
    found = serve(load, messages);
  });

  test('the mean wait follows the Pollaczek-Khinchine formula', () => {
    expectWithin(tolerance, found.wait / found.handled, (load * SERVICE) / (2 * (1 - load)));
    expect(found.reportedWait).toBe(found.wait);
  });

  test('the share of messages that wait equals the load', () => {
    expectWithin(0.02, 1 - found.undelayed / found.handled, load);
  });

  test("Little's law gives the mean number of messages, over time and at departures", () => {
    const { handled, duration, wait, meanLength, leftBehind } = found;
    const expected = (handled / duration) * (wait / handled + SERVICE);
    expectWithin(0.005, meanLength, expected);
    expectWithin(0.02, leftBehind / handled, expected);
  });
});

test.each([2, 10])(
  'at %d times its capacity, a node works at its capacity and drops the rest',
  (load) => {
    const { handled, duration, kernel } = serve(load, 20_000, 50);
    expectWithin(0.001, handled, duration / SERVICE);
    expect(handled + kernel.net.counts.dropped['queue full'] + kernel.cpuOf(1)!.length).toBe(
      20_000,
    );
  },
);
