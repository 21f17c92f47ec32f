import { AdmissionControl } from '../../../src/node/cluster/client-service/admission-control';
import { changesOperation } from '../../../src/node/cluster/client-service/client-operations';
import { ConnectionQueue } from '../../../src/node/cluster/client-service/connection-queue';
import { executeCommand } from '../../../src/node/cluster/commands';
import { localChanges } from '../../../src/hash-table/requests/local-changes';
import { ProductionCluster } from '../../support/production-cluster';

const ranges = [{ first: 0, last: 0xffff_ffff }];

test('scans and pages of changes load only the values that they return', () => {
  const cluster = new ProductionCluster({ nodes: 3, storage: { kind: 'lsm' } }).wait(3);
  for (const key of ['known', 'new']) cluster.request(1, 'put', key, 'v');
  const { store } = cluster.wait(0.1).active(1)!.store;
  const known = [['known', store.replica.get('known')!.version]] as const;
  const loads = jest.spyOn(store.replica, 'get').mock.calls;
  expect(store.keysFrom(0, 10).keys).toHaveLength(2);
  localChanges(store, { ranges, known });
  expect(loads).toEqual([['new']]);
});

test('a connection gets one page at a time, so other work runs in between', () => {
  const cluster = new ProductionCluster({ nodes: 3 }).wait(3);
  const now = () => cluster.application.now;
  const queue = new ConnectionQueue(new AdmissionControl({ now, timeoutTicks: 5_000 }));
  const command = { id: 1, name: 'localChanges', argument: { ranges, known: [] } } as const;
  const page = changesOperation((done): undefined => {
    executeCommand(cluster.active(1)!, command, done as (reply: unknown) => void);
  });
  const times = new Set<number>();
  cluster.await((done) => {
    for (let i = 0; i < 3; i++) queue.submit(page, () => times.add(now()));
    done(undefined);
  });
  cluster.wait(0.1);
  expect(times.size).toBe(3);
});
