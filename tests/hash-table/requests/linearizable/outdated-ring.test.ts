import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { Round, type RoundListener } from '../../../../src/hash-table/requests/linearizable/round';
import { OperatorRing } from '../../../../src/hash-table/ring/operator-ring';
import { commandOf, ProductionCluster } from '../../../support/production-cluster';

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
