import { RandomRoot } from '../../src/simulation/random';
import { SimulatedTable } from '../../src/simulation/simulated-table';
import { describeTableContract } from '../support/table-contract';

const HEALTHY = { isFull: false, errors: [] };

describeTableContract(() => {
  const draws = new RandomRoot('table').stream('table');
  const table = new SimulatedTable(HEALTHY, draws);
  return {
    table,
    perform: (operation) => Promise.resolve(table.perform(operation)),
    // The model applies a crash when it is opened again.
    crash: () => Promise.resolve(),
    corrupt: () => Promise.resolve(void table.rot(draws)),
  };
});

test.each([0, 1, 2])('a crash can keep %i of two unflushed batches', (kept) => {
  const table = new SimulatedTable(HEALTHY, { below: () => kept });
  for (const key of ['a', 'b'])
    table.perform({ kind: 'tableWrite', changes: [[key, new Uint8Array(0)]] });
  expect(table.copy()).toEqual([]);
  table.perform({ kind: 'tableOpen' });
  expect(table.scan('', 'z', 9)).toHaveLength(kept);
});
