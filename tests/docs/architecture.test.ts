import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/cli-program';
import { readDocument } from '../support/documents';

function directoriesIn(path: string): string[] {
  const entries = readdirSync(join(ROOT, path), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

test('the architecture page lists exactly the directories of src, the three layers first', () => {
  const page = readDocument('docs/internals/architecture.md');
  const listed: string[] = [];
  let parent = '';
  for (const [, top, nested] of page.matchAll(/^(?:(src\/[\w-]+)| {2}([\w-]+))\/ {2}/gm)) {
    parent = top ?? parent;
    listed.push(top ?? `${parent}/${nested!}`);
  }
  const existing = [
    'src',
    'src/api',
    'src/hash-table',
    'src/node',
    'src/plugins',
    'src/search',
  ].flatMap((path) => directoriesIn(path).map((name) => `${path}/${name}`));
  expect(listed.slice(0, 3)).toEqual(['src/application', 'src/membership', 'src/hash-table']);
  expect(listed.toSorted()).toEqual(existing.toSorted());
});

test('every file in the trace of a run exists', () => {
  const files = readDocument('docs/internals/architecture.md').match(/src\/[\w/-]+\.ts/g)!;
  expect(files).toContain('src/application/application.ts');
  expect(files.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
});
