import { spawnSync } from 'node:child_process';
import { ROOT } from '../support/cli-program';

const PURE_FILES = [
  'src/host/base/address.ts',
  'src/simulation/random.ts',
  'src/history/run.ts',
  'src/analysis/summary/run-summary.ts',
];
const CLI = 'src/cli/flags/seeds.ts';

/** Sources of nondeterminism, each with the ESLint rule that forbids it. */
const FORBIDDEN: readonly (readonly [what: string, text: string, rule: string])[] = [
  ['the clock', 'export const now = Date.now();', 'no-restricted-globals'],
  ['a date', 'export const today = new Date(0);', 'no-restricted-globals'],
  ['the high-resolution clock', 'export const now = performance.now();', 'no-restricted-globals'],
  ['Math.random', 'export const x = Math.random();', 'no-restricted-properties'],
  ['destructured Math.random', 'export const { random } = Math;', 'no-restricted-properties'],
  ['a logarithm', 'export const x = Math.log(2);', 'no-restricted-properties'],
  ['exponentiation', 'export const x = (n: number) => n ** 2;', 'no-restricted-syntax'],
  [
    'exponentiation assignment',
    'export function f(n: number): number {\n  let m = n;\n  m **= 2;\n  return m;\n}',
    'no-restricted-syntax',
  ],
  ['a timer', 'setTimeout(() => undefined, 1);', 'no-restricted-globals'],
  ['a microtask', 'queueMicrotask(() => undefined);', 'no-restricted-globals'],
  ['the environment', "export const home = process.env['HOME'];", 'no-restricted-globals'],
  ['the console', "console.log('x');", 'no-restricted-globals'],
  [
    'an asynchronous function',
    'export async function f(g: () => PromiseLike<void>): Promise<void> {\n  await g();\n}',
    'no-restricted-syntax',
  ],
  ['a promise', 'export const x = Promise.resolve(1);', 'no-restricted-globals'],
  [
    'locale-dependent ordering',
    "export const x = 'a'.localeCompare('b');",
    'no-restricted-properties',
  ],
  [
    'locale-dependent formatting',
    'export const x = (1).toLocaleString();',
    'no-restricted-properties',
  ],
  ['a formatter', 'export const x = new Intl.NumberFormat();', 'no-restricted-globals'],
  ['module-level state', 'let x = 0;\nexport const next = () => ++x;', 'no-restricted-syntax'],
  [
    'exported state',
    'export let x = 0;\nexport const set = () => (x = 1);',
    'no-restricted-syntax',
  ],
  ['node:fs', "import { rmSync } from 'node:fs';\nexport { rmSync };", 'no-restricted-imports'],
  [
    'fs without the node: prefix',
    "import * as fs from 'fs';\nexport { fs };",
    'no-restricted-imports',
  ],
  ['worker threads', "export * from 'node:worker_threads';", 'no-restricted-imports'],
  [
    'the clock through globalThis',
    'export const now = globalThis.Date.now();',
    'no-restricted-globals',
  ],
];

/** Snippets that are concatenated and linted as one file, which is faster than one run each. */
interface Case {
  readonly file: string;
  readonly texts: readonly string[];
}

/**
 * ESLint runs in a child process, because jest cannot follow its module loading. Disabling the
 * type-aware rules, which are not under test, makes it ten times faster.
 */
const LINT = `
  const { ESLint } = require('eslint');
  const { disableTypeChecked } = require('typescript-eslint').configs;
  const untyped = { languageOptions: { parserOptions: { projectService: false } } };
  const cases = JSON.parse(require('node:fs').readFileSync(0, 'utf8'));
  (async () => {
    const eslint = new ESLint({ overrideConfig: [disableTypeChecked, untyped] });
    const rules = [];
    for (const { file, texts } of cases) {
      const [{ messages }] = await eslint.lintText(texts.join('\\n') + '\\n', { filePath: file });
      let next = 1;
      for (const text of texts) {
        const first = next;
        next += text.split('\\n').length;
        const own = messages.filter(({ line }) => line >= first && line < next);
        rules.push(own.map(({ ruleId, message }) => ruleId ?? message));
      }
    }
    console.log(JSON.stringify(rules));
  })();
`;

/** Returns the rules that each snippet violates, for each file in turn. */
function rulesBrokenBy(cases: readonly Case[]): string[][] {
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', LINT], {
    cwd: ROOT,
    encoding: 'utf8',
    input: JSON.stringify(cases),
  });
  expect(stderr).toBe('');
  return JSON.parse(stdout) as string[][];
}

const NAMES = FORBIDDEN.map(([what]) => what);
const ruleOf = new Map(FORBIDDEN.map(([what, , rule]) => [what, rule]));
const broken = new Map<string, string[]>();

beforeAll(() => {
  const files = [...PURE_FILES, CLI];
  const texts = FORBIDDEN.map(([, text]) => text);
  const rules = rulesBrokenBy(files.map((file) => ({ file, texts })));
  for (const [index, what] of files
    .flatMap((file) => NAMES.map((name) => `${name} in ${file}`))
    .entries()) {
    broken.set(what, rules[index]!);
  }
});

describe.each(PURE_FILES)('%s may not use', (file) => {
  test.each(NAMES)('%s', (what) => {
    expect(broken.get(`${what} in ${file}`)).toContain(ruleOf.get(what));
  });
});

test.each(NAMES)('the CLI may use %s', (what) => {
  expect(broken.get(`${what} in ${CLI}`)).not.toContain(ruleOf.get(what));
});
