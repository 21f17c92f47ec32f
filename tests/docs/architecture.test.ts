import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/cli-program';
import { readDocument } from '../support/documents';

function directoriesIn(path: string): string[] {
  const entries = readdirSync(join(ROOT, path), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

test('the architecture page lists every directory of src and src/node', () => {
  const page = readDocument('docs/internals/architecture.md');
  const rows = [
    ...directoriesIn('src').map((name) => `\nsrc/${name}/ `),
    ...directoriesIn('src/node').map((name) => `\n  ${name}/ `),
  ];
  expect(rows.filter((row) => !page.includes(row))).toEqual([]);
});

test('every file in the trace of a run exists', () => {
  const files = readDocument('docs/internals/architecture.md').match(/src\/[\w/-]+\.ts/g)!;
  expect(files).toContain('src/experiment/application.ts');
  expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
});
