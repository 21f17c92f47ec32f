/** Every failed matcher names the faults that it needs. */

import { stripVTControlCharacters } from 'node:util';
import { cluster, runScenario, simulation } from '../../src/index';
import '../../src/jest/index';

/** Returns the paragraph on the cause on one line, or nothing if the message has none. */
function causeOf(assertion: () => void): string | undefined {
  try {
    assertion();
  } catch (error) {
    const message = stripVTControlCharacters((error as Error).message);
    return /^Cause.*?\n\n/ms.exec(message)?.[0].replace(/\s+/g, ' ');
  }
  throw new Error('the assertion passed');
}

const operations = [
  { id: 'w', at: '6s', operation: 'put', key: 'k', value: 'v', coordinator: 'n1' },
] as const;
const membership = { protocol: 'heartbeat', fail: '2s', remove: '3s' } as const;
const run = runScenario(
  cluster({
    duration: '15s',
    nodes: 4,
    later: ['n4'],
    membership,
    replication: {},
    workload: { operations },
  })
    .at('3s', { id: 'decoy' })
    .pause({ nodes: 'n2', for: '100ms' })
    .at('4s', { id: 'real' })
    .partition([
      ['n1', 'n4'],
      ['n2', 'n3'],
    ])
    .at('5s')
    .start('n4'),
);

test.each<[string, () => void]>([
  [
    'toHaveOutcome',
    () => {
      expect(run).toHaveOutcome('w', 'ok');
    },
  ],
  [
    'toReplicate',
    () => {
      expect(run).toReplicate('k');
    },
  ],
  [
    'toHaveJoined',
    () => {
      expect(run).toHaveJoined('n4', { within: '5s' });
    },
  ],
  [
    'not.toHaveRemoved',
    () => {
      expect(run).not.toHaveRemoved('n2');
    },
  ],
  [
    'not.toHaveFalseRemovals',
    () => {
      expect(run).not.toHaveFalseRemovals();
    },
  ],
  [
    'not.toHaveEventsInOrder',
    () => {
      expect(run).not.toHaveEventsInOrder([{ kind: 'removed' }]);
    },
  ],
])('%s blames the partition, and not the pause', (_, assertion) => {
  expect(causeOf(assertion)).toMatch(
    /^Cause, confirmed[^"]*"real".* passes\. Not needed: step "decoy"\. $/,
  );
});

test('a failure that no fault explains blames none', () => {
  expect(
    causeOf(() => {
      expect(run).toHaveEventsInOrder([{ kind: 'crashed' }]);
    }),
  ).toContain('No fault step');
});

test('the crash that toHaveRemoved is about is not its cause', () => {
  const sim = simulation(cluster({ duration: '20s', nodes: 3 })).settle();
  sim.crash('n3');
  const tooEarly = () => {
    expect(sim.runFor(10)).toHaveRemoved('n3');
  };
  expect(tooEarly).toThrow('wait first, for example with settle()');
  expect(causeOf(tooEarly)).toContain('has no other fault steps');
});

test('a fault from a call is named by its file and line', () => {
  const sim = simulation(cluster({ duration: '20s', nodes: 3, replication: {} })).settle();
  const line = Number(/:(\d+):\d+/.exec(new Error().stack!)![1]);
  sim.inject({ clock: { nodes: 'n3', step: '1ms' } });
  sim.crash(['n2', 'n3']);
  const put = sim.result(sim.node('n1').put('k', 'v'));
  const at = (offset: number) => `the call at matcher-causes.integration.ts:${line + offset}`;
  const [needed, notNeeded] = causeOf(() => {
    expect(sim).toHaveOutcome(put, 'ok');
  })!.split('Not needed');
  expect(needed).toContain(at(2));
  expect(notNeeded).toContain(at(1));
});

test('nothing is said if a rerun lacks the operation', () => {
  const workload = { clients: 1, from: '5s', to: '6s', thinkTime: '10ms' } as const;
  const slow = cluster({
    duration: '9s',
    nodes: 3,
    replication: {},
    workload,
    network: { latency: '20ms' },
  });
  const fast = runScenario(slow.at('4s').link({ latency: '1ms' }));
  expect(
    causeOf(() => {
      expect(fast).toHaveOutcome(fast.operations.at(-1)!.id, 'unknown');
    }),
  ).toBeUndefined();
});
