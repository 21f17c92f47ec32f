import { runInNewContext } from 'node:vm';
import { mutantsOf, sampleMutants, withSwitches } from '../../../../bench/search/mutants/mutants';
import { SUBJECTS } from '../../../../bench/search/mutants/subjects';

const SOURCE = `function f(x) {
  let y = 0;
  if (x) y += 1;
  else y += 2;
  return y;
}
[f(1), f(0)].join();`;

test.each(Object.keys(SUBJECTS))('every area of %s fills its share of a sample', (name) => {
  expect(sampleMutants(SUBJECTS[name]!.areas, '1')).toHaveLength(30);
});

test('each switch changes one statement, and the program is unchanged without one', () => {
  const mutants = mutantsOf('a.ts', SOURCE);
  const code = withSwitches('a.ts', SOURCE, mutants);
  const resultOf = (active: number): unknown =>
    runInNewContext(code, { isMutated: (i: number) => i === active });
  expect(resultOf(-1)).toBe('1,2');
  expect(mutants.map(({ change, line }, i) => [change, line, resultOf(i)])).toEqual([
    ['delete', 3, '0,0'],
    ['negate', 3, '2,1'],
    ['delete', 3, '0,2'],
    ['delete', 4, '1,0'],
  ]);
});
