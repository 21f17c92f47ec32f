/** The explorer and the simulator take each node through the same states, at the same ticks. */

import { resolve } from 'node:path';
import { cluster, type FaultKindName, loadScenario } from 'ringsim';
import quorum from '../../../examples/quorum-store';
import raft from '../../../examples/raft-store';
import { runToEnd } from '../../../src/run/run-to-end';
import { PropertyMonitor } from '../../../src/plugins/running/property-monitor';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { Explorer } from '../../../src/search/order/explorer';
import { scheduleSourceOf, withSteps } from '../../../src/search/order/schedule-source';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { scaledTrials, sweep } from '../../support/trials';
import { TUNED, writeCase } from '../../../bench/search/protocols/cases';

const a = tempDirectoryPerTest();
afterEach(() => jest.restoreAllMocks());

function expectAgreement(written: Scenario): void {
  const states: string[] = [];
  let run: unknown;
  const latest = new WeakMap<object, string>();
  const plain = (_: string, value: unknown) =>
    Symbol.iterator in Object(value) && typeof value === 'object' ? [...(value as [])] : value;
  const update = jest.spyOn(PropertyMonitor.prototype, 'update');
  update.mockImplementation(function (this: PropertyMonitor, address, node) {
    // The explorer repeats some runs.
    if (this.run !== run) {
      run = this.run;
      states.length = 0;
    }
    const { now, faults } = this.run;
    const state = JSON.stringify(node.inspect?.(), plain);
    if (state !== latest.get(node)) states.push(`${now} n${address} ${faults.length} ${state}`);
    latest.set(node, state);
    return [];
  });
  const source = scheduleSourceOf({ scenario: written, seed: '1' }, 'survivable')!;
  const explorer = new Explorer({ ...source.scenario, expect: [] }, '1', source);
  // The first run records the membership views.
  explorer.explore();
  for (let i = 0; i < scaledTrials(200); i++) {
    expect(explorer.explore()).toBe(false);
    const explored = states.splice(0);
    const { schedule, steps, now } = explorer.cluster!.stepper;
    runToEnd(withSteps({ ...source.scenario, durationTicks: now + 1 }, schedule, steps), '1');
    expect(explored).toEqual(states);
    update.mockClear();
  }
  expect(explorer.steps).toBeGreaterThan(10 * explorer.schedules);
}

const CORRECT = TUNED.filter(({ name }) => name.endsWith('-none'));

test.each(sweep(CORRECT.slice(0, 1), CORRECT.slice(1)))('$name', (each) => {
  expectAgreement(loadScenario(writeCase(each, a.here.at('case'))));
});

test.each(
  sweep<[FaultKindName[], object]>(
    [
      [['delay', 'duplicate', 'restart', 'power-failure', 'crash'], { fifo: true }],
      [['delay', 'partition', 'pause', 'restart'], { fifo: true, reliable: true }],
    ],
    [
      [['duplicate'], {}],
      [['delay', 'partition', 'slow-disk', 'power-failure'], { fifo: true }],
    ],
  ),
)('Raft with %j on links %j', (tolerates, links) => {
  expectAgreement(loadScenario('examples/raft.yaml', { store: { ...raft, tolerates, links } }));
});

test.each(sweep<'heartbeat' | 'swim'>(['swim'], ['heartbeat']))(
  'a store that follows the views of %s',
  (membership) => {
    const workload = { clients: 1, from: '5s', ratePerClient: '5/s' } as const;
    const options = { nodes: 4, duration: '30s', membership, replication: {}, workload } as const;
    expectAgreement(cluster(options, { store: quorum }));
  },
);

test.each(sweep(['{ latency: 1ms, fsync: 5ms }'], ['{}']))(
  'a plug-in with files, on the disk %s',
  (disk) => {
    const protocol = resolve('tests/plugins/file-election.js');
    const nodes = 'cluster: { nodes: 3, membership: { form: promises } }';
    a.here.write('x.yaml', `protocol: ${protocol}\nduration: 10s\n${nodes}\ndisk: ${disk}`);
    expectAgreement(loadScenario(a.here.at('x.yaml')));
  },
);

test('an async store', () => {
  expectAgreement(loadScenario('examples/chord/churn.yaml'));
});

test('a protocol with TCP connections', () => {
  expectAgreement(loadScenario('tests/search/order/tcp-lock.yaml'));
});
