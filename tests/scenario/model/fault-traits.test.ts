import { faults } from '../../../src/scenario/generated/validators';
import type { Action } from '../../../src/scenario/model/fault-plan';
import { FAULT_NAMES, kindOf } from '../../../src/scenario/model/fault-traits';

test.each(FAULT_NAMES)('no option of %s has the name of another kind', (kind) => {
  expect(FAULT_NAMES.filter((name) => name in faults[kind])).toEqual([kind]);
});

test('a step without an action is an input error', () => {
  const misspelled = { crsh: { nodes: [1] } } as unknown as Action;
  expect(() => kindOf(misspelled)).toThrow('faults: a step needs an action, such as `crash`');
});
