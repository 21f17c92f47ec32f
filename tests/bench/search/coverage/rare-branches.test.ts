import { transformSync } from 'esbuild';
import { coverageByFile } from '../../../../bench/search/coverage/rare-branches';

const SOURCE = `type Sign = 1 | 0 | -1;
const ZERO = 0;
function sign(x: number): Sign {
  if (x > 0) return 1;
  if (x < 0) return -1;
  return ZERO;
}
`;

test('lists the blocks that ran fewer than ten times by source line, without top-level code', () => {
  const { code, map } = transformSync(SOURCE, {
    loader: 'ts',
    sourcemap: true,
    sourcefile: 'a.ts',
  });
  const range = (text: string, count: number) => {
    const startOffset = code.indexOf(text);
    return { startOffset, endOffset: startOffset + text.length, count };
  };
  const whole = range(code.slice(code.indexOf('function')), 19);
  const blocks = [range('return 1;', 10), range('return -1;', 9), range('return ZERO;', 0)];
  const file = coverageByFile(code, map, [
    { functionName: '', isBlockCoverage: true, ranges: [range(code, 1)] },
    { functionName: 'sign', isBlockCoverage: true, ranges: [whole, ...blocks] },
  ]).get('a.ts')!;
  expect(file.rareBranches).toEqual([
    { line: 5, count: 9, code: 'return -1;' },
    { line: 6, count: 0, code: 'return ZERO;' },
  ]);
  expect(Object.fromEntries(file.lines)).toEqual({ 3: 19, 4: 10, 5: 9, 6: 0 });
});
