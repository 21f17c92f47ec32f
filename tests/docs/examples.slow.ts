/** Type-checks and runs the Jest examples in the documentation. The package tests run the Vitest example. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeBlocksOf, DOCUMENTS } from '../support/documents';
import { ENVIRONMENT, Result, ROOT } from '../support/cli-program';

/** A test file in the documentation. Its first line gives its name. */
interface Example {
  readonly document: string;
  readonly name: string;
  readonly content: string;
  /** The output shown for an example that is marked `ts fails`. */
  readonly output: string | undefined;
}

const EXAMPLES = DOCUMENTS.flatMap((document) =>
  codeBlocksOf(document).flatMap(({ info, content, file: name = '' }, i, blocks): Example[] => {
    const isJestExample = info.startsWith('ts') ? info !== 'ts vitest' : name.endsWith('.test.js');
    if (!isJestExample) return [];
    const output = blocks.slice(i).find((block) => block.info === 'text')?.content;
    return [{ document, name, content, output: info === 'ts fails' ? output : undefined }];
  }),
);

const MODULES = join(ROOT, 'node_modules');
/** Maps the package's entry points to the built bundles and type declarations. */
const BUNDLES = { ringsim: 'dist/index.js', 'ringsim/jest': 'dist/jest.js' };
const TYPES = { ringsim: 'types/index.d.ts', 'ringsim/jest': 'types/jest/index.d.ts' };

/** The tsconfig.json shown in the testing guide. */
const guideTsconfig = JSON.parse(
  codeBlocksOf('docs/guides/testing.md')
    .find(({ info }) => info === 'json')!
    .content.replace('// tsconfig.json\n', ''),
) as { readonly compilerOptions: object };

let folder = '';
let jestRun: Result | undefined;
let compilation: Result | undefined;

function runNode(...args: string[]): Result {
  const options = { cwd: folder, encoding: 'utf8', env: ENVIRONMENT } as const;
  return new Result(spawnSync(process.execPath, args, options));
}

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ringsim-examples-'));
  symlinkSync(join(ROOT, 'testcases'), join(folder, 'testcases'));
  for (const { name, content } of EXAMPLES) writeFileSync(join(folder, name), content);
  for (const { info, content, file } of codeBlocksOf('docs/getting-started.md')) {
    if (info === 'yaml') writeFileSync(join(folder, file!), content);
  }
  // The guide's setup must also work in a project of ES modules.
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  const jestConfig = {
    // Differs from jest's own environment only in speed.
    testEnvironment: join(ROOT, 'scripts', 'jest', 'environment.js'),
    // Types are checked once, by the compiler below.
    transform: {
      '^.+\\.ts$': [
        join(MODULES, 'ts-jest'),
        {
          diagnostics: false,
          tsconfig: { ...guideTsconfig.compilerOptions, isolatedModules: true },
        },
      ],
    },
    moduleNameMapper: Object.fromEntries(
      Object.entries(BUNDLES).map(([name, file]) => [`^${name}$`, join(ROOT, file)]),
    ),
  };
  writeFileSync(join(folder, 'jest.config.json'), JSON.stringify(jestConfig));
  const compilerOptions = {
    ...guideTsconfig.compilerOptions,
    typeRoots: [join(MODULES, '@types')],
    paths: Object.fromEntries(
      Object.entries(TYPES).map(([name, file]) => [name, [join(ROOT, file)]]),
    ),
    noEmit: true,
    skipLibCheck: true,
  };
  const tsconfig = { compilerOptions, include: ['*.ts'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(tsconfig));
  jestRun = runNode(join(MODULES, 'jest', 'bin', 'jest.js'), '--ci', '--runInBand');
  compilation = runNode(join(MODULES, 'typescript', 'bin', 'tsc'), '-p', '.');
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

test('every example has a unique test file name', () => {
  expect(EXAMPLES.filter(({ name }) => !/\.test\.[jt]s$/.test(name))).toEqual([]);
  const names = EXAMPLES.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names.length).toBeGreaterThan(4);
});

test('all examples type-check', () => {
  expect(compilation).toMatchObject({ code: 0, stdout: '' });
});

const passing = EXAMPLES.filter(({ output }) => output === undefined);
const failing = EXAMPLES.filter(({ output }) => output !== undefined);

test.each(passing)('$document: $name passes', ({ name }) => {
  expect(jestRun!.stderr).toMatch(new RegExp(`^PASS \\./${name}`, 'm'));
});

test.each(failing)('$document: $name fails with the output shown', ({ name, output }) => {
  expect(jestRun!.stderr).toMatch(new RegExp(`^FAIL \\./${name}`, 'm'));
  const printed = jestRun!.stderr.split('\n').map((line) => line.trim());
  const shown = output!.split('\n').map((line) => line.trim());
  expect(shown.filter((line) => line !== '...' && !printed.includes(line))).toEqual([]);
});
