import { AdmissionControl } from '../../../src/node/cluster/client-service/admission-control';
import { commandOperation } from '../../../src/node/cluster/client-service/client-operations';
import { ConnectionQueue } from '../../../src/node/cluster/client-service/connection-queue';
import { changeOf } from '../../../src/hash-table/data/change';
import {
  changeCommand,
  deferral,
  deleteCommand,
  putCommand,
  readCommand,
} from '../../../src/hash-table/requests/command';
import { Acceptor } from '../../../src/hash-table/requests/linearizable/acceptor';
import { ProductionCluster } from '../../support/production-cluster';

afterEach(() => jest.restoreAllMocks());

test('a round does not resend a large value that is still on its way', () => {
  const cluster = new ProductionCluster({ nodes: 3 }, '1').wait(2);
  cluster.execute(1, putCommand('k', 'x'.repeat(20_000)));
  const prepares = jest.spyOn(Acceptor.prototype, 'onPrepare');
  const accepts = jest.spyOn(Acceptor.prototype, 'onAccept');
  const delay = { distribution: 'constant', ticks: 450 } as const;
  cluster.inject({ link: { delay }, messages: ['keyPromise', 'keyAccept'] });
  const append = changeCommand('k', changeOf({ action: 'append', operand: 'y' }));
  expect(cluster.execute(1, append)).toMatchObject({ outcome: 'ok' });
  cluster.wait(1);
  expect([prepares.mock.calls.length, accepts.mock.calls.length]).toEqual([3, 3]);
});

test.each([
  ['reads', readCommand],
  ['deletes', deleteCommand],
])('a connection has two %s of 256 KiB values in flight', (_, commandOn) => {
  const queue = new ConnectionQueue(new AdmissionControl({ now: () => 0, timeoutTicks: 5_000 }));
  const started: string[] = [];
  for (const key of 'abcdefghij') {
    const operation = commandOperation(commandOn(key), ({ storedBytesMax }, done) => {
      if (storedBytesMax! < 262_144) done(deferral(262_144));
      else started.push(key);
      return undefined;
    });
    queue.submit(operation, () => undefined);
  }
  expect(started).toEqual(['a', 'b']);
});
