import { procedureChange } from '../../../../src/hash-table/data/procedure';
import { ProcedureRunner } from '../../../../src/hash-table/requests/linearizable/procedure-runner';

test('reports a backlog only once procedures have used up their burst', () => {
  const runner = new ProcedureRunner({
    monotonicNow: () => 1_000,
    runProgram: () => ({ status: 'unchanged', entry: undefined, reply: '', micros: 20_000 }),
  });
  const waits = [1, 2, 3].map(() => {
    runner.run({ key: 'k', change: procedureChange('') }, undefined, 0);
    return runner.waitTicks;
  });
  expect(waits).toEqual([-Infinity, -Infinity, 20]);
});
