/** The cache of the compiler, across commands. */

import { appendFileSync, cpSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT, TempDirectory } from '../../support/cli-program';

// The tests share a cache, because a command is slow until it has saved its bytecode there.
const here = new TempDirectory();

const PLUGIN = `import { protocol } from 'ringsim';
import word from 'word';
export default protocol({ name: 'greeter', create: () => (console.log('says ' + word), {}) });`;

function write(name: string, content: string): void {
  mkdirSync(dirname(here.at(name)), { recursive: true });
  here.write(name, content);
}

function says(command = './Application run'): string | undefined {
  const { stdout, stderr } = here.shell(`XDG_CACHE_HOME=$PWD ${command} a.yaml`);
  return /says (\w+)/.exec(stdout + stderr)?.[1] ?? stderr;
}

/** Lists the compiler's entries. An entry that is written again gets a new inode. */
const entries = () =>
  here
    .list('ringsim')
    .filter((name) => /^\w{64}\./.test(name))
    .map((name) => statSync(here.at('ringsim', name)).ino);

beforeAll(() => {
  write('a.yaml', 'protocol: ./src/plugin.ts\nduration: 1s\ncluster: { nodes: 1 }\n');
  write('src/plugin.ts', PLUGIN);
  write('node_modules/word/index.js', "module.exports = 'one'");
  expect(says()).toBe('one');
});

afterAll(() => {
  here.remove();
});

test('later commands and their worker threads reuse the entry', () => {
  const before = entries();
  const search = here.shell(
    'XDG_CACHE_HOME=$PWD ./Application search a.yaml --no-faults --seeds 2 --json',
  );
  expect(search.json()).toMatchObject({ runs: 2 });
  expect([says(), before.length, entries()]).toEqual(['one', 1, before]);
});

test('another build of the same version has its own entries', () => {
  for (const part of ['Application', 'entry', 'dist/ringsim.js', 'dist/apps'])
    cpSync(join(ROOT, part), here.at('copy', part), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules'), here.at('copy/node_modules'));
  expect([says('copy/Application run'), entries().length]).toEqual(['one', 1]);
  appendFileSync(here.at('copy/dist/ringsim.js'), '// changed');
  expect([says('copy/Application run'), entries().length]).toEqual(['one', 2]);
});

test('every change of a file or of a resolution takes effect', () => {
  write('node_modules/word/index.js', "module.exports = 'two'");
  expect(says()).toBe('two');
  write('node_modules/word/main.js', "module.exports = 'main'");
  write('node_modules/word/package.json', '{ "main": "main.js" }');
  expect(says()).toBe('main');
  write('src/node_modules/word.js', "module.exports = 'nearer'");
  expect(says()).toBe('nearer');
  write('mapped.js', "module.exports = 'mapped'");
  write('tsconfig.json', '{ "compilerOptions": { "paths": { "word": ["./mapped.js"] } } }');
  expect(says()).toBe('mapped');
});
