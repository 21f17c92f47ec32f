import { changeOf } from '../../../../src/hash-table/data/change';
import { changeCommand } from '../../../../src/hash-table/requests/command';
import { ProductionCluster } from '../../../support/production-cluster';

const INCREMENT = changeOf({ action: 'increment', operand: '1' });
const promisesOf = (sim: ProductionCluster) => sim.active(1)!.store.store.promises!.size;

test('promises stop piling up while rounds fail, and writes resume afterward', () => {
  const sim = new ProductionCluster({ nodes: 2, replication: { n: 2 } })
    .wait(3)
    .inject({ link: { loss: 1 }, messages: ['keyAccept'], for: 8_000 });
  const increment = (prefix: string, keys: number) => {
    sim.await<undefined>((done) => {
      for (let i = 0; i < keys; i++)
        sim.submit(1, changeCommand(prefix + String(i), INCREMENT), jest.fn());
      done(undefined);
    });
  };
  increment('early', 10_000);
  sim.wait(6);
  increment('late', 100);
  expect(promisesOf(sim.wait(0.5))).toBe(10_000);
  expect(promisesOf(sim.wait(15))).toBe(0);
  expect(sim.execute(1, changeCommand('k', INCREMENT)).number).toBe('1');
});
