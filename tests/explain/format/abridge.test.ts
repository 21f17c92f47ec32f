import { listNames } from '../../../src/explain/format/abridge';

test('a long list of names ends with the number of the others', () => {
  expect(listNames(['n1', 'n2', 'n3'], 3)).toBe('n1, n2, n3');
  expect(listNames(['n1', 'n2', 'n3', 'n4'], 3)).toBe('n1, n2 and 2 more');
});
