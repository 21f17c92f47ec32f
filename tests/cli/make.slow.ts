import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { ENVIRONMENT, LOGS, ROOT } from '../support/cli-program';
import { sweep } from '../support/trials';

let copy: string;

/** Copies the repository with its dependencies, and puts an npm that always fails on the PATH. */
beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'ringsim-make-'));
  const parts = [
    'Makefile',
    'bench/Makefile',
    'package.json',
    'package-lock.json',
    'tsconfig.json',
    'src',
    'scripts',
    'entry',
    'Application',
    'testcases',
  ];
  for (const part of parts) cpSync(join(ROOT, part), join(copy, part), { recursive: true });
  // Link each package separately, so that the repository's node_modules is never modified.
  mkdirSync(join(copy, 'node_modules'));
  for (const name of readdirSync(join(ROOT, 'node_modules'))) {
    if (name === '.package-lock.json') continue;
    symlinkSync(join(ROOT, 'node_modules', name), join(copy, 'node_modules', name));
  }
  writeFileSync(join(copy, 'node_modules', '.package-lock.json'), '{}');
  mkdirSync(join(copy, 'bin'));
  writeFileSync(join(copy, 'bin', 'npm'), '#!/bin/sh\necho npm was called >&2\nexit 1\n');
  chmodSync(join(copy, 'bin', 'npm'), 0o755);
});

afterAll(() => {
  rmSync(copy, { recursive: true, force: true });
});

function run(command: string, ...args: string[]): string {
  const path = `${join(copy, 'bin')}${delimiter}${process.env['PATH'] ?? ''}`;
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd: copy,
    encoding: 'utf8',
    env: { ...ENVIRONMENT, PATH: path },
  });
  expect({ stderr, status }).toEqual({ stderr: '', status: 0 });
  return stdout;
}

const bundle = () => join(copy, 'dist', 'ringsim.js');

test('make help lists every described target in 80 columns, starting with the default', () => {
  const help = run('make', '--no-print-directory', 'help');
  const listed = help.match(/(?<=^ {2})\S+/gm)!;
  const described = run('cat', 'Makefile', 'bench/Makefile').match(/^[\w-]+(?=:.* ## )/gm)!;
  expect(listed[0]).toBe('build');
  expect(listed.toSorted()).toEqual(described.toSorted());
  expect(help).not.toMatch(/.{81}/);
});

test.each(['.', 'bench'])('a benchmark starts from %s, with its variables', (directory) => {
  const commands = run('make', '-C', directory, '--dry-run', 'bench', 'BASE=HEAD');
  expect(commands).toContain(' bench/compare/main.ts ');
});

test('make run builds without network access, and make adds the types', () => {
  run('make', 'clean');
  expect(existsSync(bundle())).toBe(false);
  run('make', 'run');
  expect([existsSync(bundle()), existsSync(join(copy, 'types'))]).toEqual([true, false]);
  run('make');
  expect(existsSync(join(copy, 'types', 'index.d.ts'))).toBe(true);
});

test('make test does not wait for the types', () => {
  const commands = run('make', '--dry-run', '--always-make', 'test');
  expect(commands).toContain('esbuild');
  expect(commands).not.toContain('declarations.js');
});

test('make writes a code cache that V8 accepts', () => {
  const load = "require('./entry/code-cache.js')(path.resolve('dist/course.js'))";
  expect(run('node', '-p', `${load}.isCached`)).toBe('true\n');
});

test('a second make has nothing to do', () => {
  const built = statSync(bundle()).mtimeMs;
  expect(run('make')).toMatch(/Nothing to be done/);
  expect(statSync(bundle()).mtimeMs).toBe(built);
});

test('make installs missing development dependencies, even if NODE_ENV is production', () => {
  const typescript = join(copy, 'node_modules', 'typescript');
  rmSync(typescript);
  try {
    expect(run('env', 'NODE_ENV=production', 'make', '--dry-run')).toMatch(
      /^npm ci --include=dev /,
    );
  } finally {
    symlinkSync(join(ROOT, 'node_modules', 'typescript'), typescript);
  }
});

test("the course graders' sequence works: make clean, make, run", () => {
  // An earlier test has cleaned and built this copy, so only `make test-slow` does so again.
  for (const goals of sweep([], [['clean'], []])) run('make', ...goals);
  for (const scenario of ['create', 'singlefailure']) {
    rmSync(join(copy, 'dbg.log'), { force: true });
    run('./Application', `./testcases/${scenario}.conf`);
    expect(readFileSync(join(copy, 'dbg.log'), 'utf8')).toMatch(
      /^131\n\n 1\.0\.0\.0:0 \[0\] APP\n/,
    );
  }
});

test('make rebuilds after a source file changes', () => {
  const source = join(copy, 'src', 'cli', 'main.ts');
  writeFileSync(source, `${readFileSync(source, 'utf8')}\nconsole.log('changed');\n`);
  expect(run('make', '--dry-run')).toContain('--outfile=dist/ringsim.js');
  expect(run('make', 'dist/ringsim.js')).toContain('esbuild');
  expect(readFileSync(bundle(), 'utf8')).toContain('"changed"');
});

test('make clean removes only the build output and the logs', () => {
  for (const log of LOGS) writeFileSync(join(copy, log), '');
  const dependencies = readdirSync(join(copy, 'node_modules'));
  const before = readdirSync(copy);
  run('make', 'clean');
  const removed = ['dist', '.build', 'types', ...LOGS];
  expect(readdirSync(copy)).toEqual(before.filter((name) => !removed.includes(name)));
  expect(readdirSync(join(copy, 'node_modules'))).toEqual(dependencies);
  expect(existsSync(join(copy, 'Application'))).toBe(true);
});
