import { runScenario } from '../../../../src';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { Round, type RoundListener } from '../../../../src/hash-table/requests/linearizable/round';
import { OperatorRing } from '../../../../src/hash-table/ring/operator-ring';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';
import { scenarioOf } from '../../../support/yaml-files';

afterEach(() => jest.restoreAllMocks());

test.each([
  [true, { outcome: 'ok', number: '1' }],
  [false, { outcome: 'fail', reason: 'full' }],
])(
  'a round fails for full disks; with an outdated ring (%s), it gives %j',
  (isOutdated, result) => {
    const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
    jest.spyOn(OperatorRing.prototype, 'isOutdated', 'get').mockReturnValue(isOutdated);
    jest.spyOn(Round.prototype, 'start').mockImplementationOnce(function (this: Round) {
      (this as unknown as { listener: RoundListener }).listener.ended('full', NO_VERSION);
    });
    expect(cluster.execute(1, commandOf('increment', 'k', '1'))).toMatchObject(result);
  },
);

test('commands leave a coordinator whose stalled disk cannot store the ring', () => {
  const increments = Array.from(
    'abcdefgh',
    (key) => `{ at: 8s, operation: increment, key: ${key}, value: '1', coordinator: n2 }`,
  );
  const scenario = scenarioOf(`duration: 16s
cluster: { nodes: 5, preset: production }
faults:
  - { at: 2s, disk: { nodes: n1, slowSync: 60min } }
  - { at: 6s, removeOwner: { node: n5, by: n2 } }
workload: { operations: [${increments.join()}] }`);
  const { events } = runScenario(scenario, { events: 'protocol' });
  const ends = events.flatMap((event) => (event.kind === 'completed' ? event.outcome : []));
  expect(events).toContainEqual(expect.objectContaining({ kind: 'roundEnded', node: 'n1' }));
  expect(ends).toEqual(increments.map(() => 'ok'));
});
