import '../../src/jest';
import { loadScenario, registerModel, runScenario } from '../../src/index';
import { messageOf } from './support/observations';

const runOf = (variant: string) =>
  runScenario(loadScenario(`testcases/anomalies/S02-new-then-old.${variant}.yaml`));

test('a run passes, or fails with its conflicting operations', () => {
  const good = runOf('cure');
  const bad = runOf('fault');
  expect(good).toBeLinearizable({ conditions: true });
  expect(bad).not.toBeLinearizable();
  const message = messageOf(() => {
    expect(bad).toBeLinearizable();
  });
  expect(message).toMatch(/\[==\] +n3: read returned "v0"/);
  for (const assertion of [expect(bad), expect(bad).not]) {
    expect(() => {
      assertion.toBeLinearizable({ budget: 1 });
    }).toThrow('undecided');
  }
});

test('one operation with an output must not misspell `completedAt`', () => {
  const write = { input: { type: 'write', value: 1 }, invokedAt: 0, completedAt: 1 };
  const read = { input: { type: 'read' }, invokedAt: 2 };
  expect([write, { ...read, completed: false }]).toBeLinearizable(registerModel());
  expect(() => {
    expect([write, { ...read, output: 7, completed: 3 }]).toBeLinearizable(registerModel());
  }).toThrow('did you mean completedAt?');
});

test('a list of operations is checked against a model', () => {
  const operations = [{ input: { type: 'read' }, output: 0, invokedAt: 1, completedAt: 2 }];
  expect(operations).toBeLinearizable(registerModel(0));
  expect(() => {
    expect(operations).toBeLinearizable(registerModel());
  }).toThrow('read returned 0 (1 to 2)');
  expect(() => {
    expect(operations).toBeLinearizable();
  }).toThrow('model: needs an `initial` state');
});

test('a list without a completed operation is undecided, with and without `not`', () => {
  for (const operations of [[], [{ input: { type: 'read' }, invokedAt: 1 }]])
    for (const assertion of [expect(operations), expect(operations).not])
      expect(() => {
        assertion.toBeLinearizable(registerModel(0));
      }).toThrow('Undecided: the list has no completed operation');
});
