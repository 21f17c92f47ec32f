/** Follows the guide "Debug a failure" in a project that has ringsim and Jest installed. */

import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { debug } from '../support/debugger';
import { codeBlocksOf, readDocument } from '../support/documents';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const BLOCKS = codeBlocksOf('docs/guides/debug-a-failure.md');
const blockWith = (text: string) => BLOCKS.find(({ content }) => content.includes(text))!.content;

function run(text: string): { code: number | null; stdout: string } {
  const commands = blockWith(text).replaceAll('npx ', 'node_modules/.bin/');
  return a.here.shell(`(${commands}) 2>&1`);
}

/** Applies the diff that contains a text. */
function patch(file: string, text: string): void {
  const lines = blockWith(text).trimEnd().split('\n');
  const without = (mark: string) =>
    lines.flatMap((line) => (line.startsWith(mark) ? [] : line.slice(1))).join('\n');
  expect(a.here.read(file)).toContain(without('+'));
  a.here.write(file, a.here.read(file).replace(without('+'), without('-')));
}

test('a failed search becomes a regression test that survives edits', () => {
  mkdirSync(a.here.at('node_modules/.bin'), { recursive: true });
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  symlinkSync(join(ROOT, 'Application'), a.here.at('node_modules/.bin/ringsim'));
  symlinkSync(join(ROOT, 'node_modules/.bin/jest'), a.here.at('node_modules/.bin/jest'));
  a.here.write('jest.config.json', '{ "transform": {} }');
  // The guide continues from another one, which describes the report of the same search.
  const earlier = readDocument('docs/guides/existing-code.md');
  const [search] = /npx ringsim search .*/.exec(blockWith('ringsim search'))!;
  expect(earlier).toContain(`\n${search}\n`);
  const [line] = /server\.js:\d+/.exec(earlier)!;
  const failed = run('ringsim search');
  expect(failed.code).toBe(1);
  expect(failed.stdout).toMatch(new RegExp(`linearizable.*${line}.*View: `, 's'));
  const saved = a.here.read(/shrunk\/\S+yaml/.exec(failed.stdout)![0]);
  expect(saved).toMatch(new RegExp(`with: delay.*line: ${line}`, 's'));
  expect(run('mv shrunk').code).toBe(0);

  patch('server.js', 'console.log');
  const { stdout } = run('npx ringsim run');
  expect(stdout).toMatch(
    /PUT (\S+) failed.* s {2}store-\d +set \1 (\d)\n.*set \1 (?!\2).*set \1 \2\n/s,
  );
  expect(stdout).toContain('appsPass: failed');

  const args = blockWith('--inspect-brk').trim().split(' ').slice(2);
  const { stops, result } = debug(a.here, { 'server.js:13': 'method' }, ...args);
  expect([stops, result.code]).toEqual([{ 'server.js:13': 'PUT' }, 1]);

  a.here.write('regressions.test.js', blockWith('loadScenario'));
  expect(run('npx jest').stdout).toMatch(/violated linearizable.*^Tests: +1 failed/ms);
  patch('server.js', 'attempts');
  expect(run('npx jest').stdout).toMatch(/^Tests: +1 passed/m);
  const [, seed = ''] = /first seed: (\d+)/.exec(failed.stdout)!;
  const pinned = search.replace(/--seeds \d+/, `--seeds ${seed}..${seed}`);
  for (const command of sweep([pinned], [search]))
    expect(a.here.shell(command.replace('npx ', 'node_modules/.bin/')).code).toBe(0);
  a.here.write(
    'server.js',
    a.here.read('server.js').replace('reply = await fetch', 'reply = await globalThis.fetch'),
  );
  expect(run('npx jest').stdout).toMatch(/never\s+fired.*^Tests: +1 failed/ms);
});

test.each(['db.cjs', 'db.mjs'])("the reference's breakpoint condition works in %s", (file) => {
  const reference = readFileSync(join(ROOT, 'docs/reference/debugging.md'), 'utf8');
  const [, condition = ''] = /a condition such as\s+`(.+?)`/.exec(reference) ?? [];
  a.here.write(file, 'setTimeout(() => {\n  console.log(1);\n});');
  a.here.write('x.yaml', `{ duration: 1s, apps: [{ name: db-2, run: ${file} }] }`);
  const { stops } = debug(a.here, { [`${file}:2`]: condition }, 'Application', 'x.yaml');
  expect(Object.values(stops)).toEqual([true]);
});
