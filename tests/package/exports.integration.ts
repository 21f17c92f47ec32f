/** Removing a name is a break. After you change the exports, update the snapshot with `jest -u`. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../support/cli-program';

const { exports: entries } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  exports: Record<string, { types?: string }>;
};
const declared = Object.entries(entries).flatMap(([name, { types }]) =>
  types === undefined ? [] : [{ name: join('ringsim', name), file: join(ROOT, types) }],
);
const program = ts.createProgram(
  declared.map(({ file }) => file),
  { module: ts.ModuleKind.Node20 },
);

test.each(declared)('the declared exports of $name', ({ file }) => {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
  const names = checker.getExportsOfModule(module).map(({ name }) => name);
  expect(names.sort()).toMatchSnapshot();
});

test('the types of the library compile without those of Node.js and the DOM', () => {
  const options = {
    strict: true,
    module: ts.ModuleKind.Node20,
    lib: ['lib.es2022.d.ts'],
    types: [],
  };
  const strict = ts.createProgram([join(ROOT, 'types/index.d.ts')], options);
  const host = ts.createCompilerHost(options);
  expect(ts.formatDiagnostics(ts.getPreEmitDiagnostics(strict), host)).toBe('');
});

test('the values that the library exports', () => {
  expect(Object.keys(jest.requireActual(join(ROOT, 'dist/index.js'))).sort()).toMatchSnapshot();
});
