/** The launcher's fast path for course runs: its argument parser and its code cache. */

import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { QUICK, type Result, ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

const withoutTime = ({ code, stdout, stderr }: Result) => ({
  code,
  stdout: stdout.replace(/(wall time|"wallSeconds":).*/g, ''),
  stderr,
});

test.each(
  [
    ['run', 'a.conf', '--seed', '007', '--out', 'log'],
    ['--json', '--seed', 'serve', 'a.conf', '--quiet', 'a.conf'],
    ['a.conf', '--seed', 'x'.repeat(201)],
    ['a.conf', '--seed', '1', '--seed', '2'],
    ['a.conf', '--out', '--quiet'],
    ['a.conf', '--out', ''],
    ['--out', 'a.conf'],
  ].map((args) => [args]),
)('the launcher agrees with the full parser: %j', async (args) => {
  const { here } = a;
  here.write('a.conf', QUICK);
  expect(withoutTime(here.run(...args))).toEqual(withoutTime(await runCli(here, ...args)));
});

describe('the code cache', () => {
  interface Loaded {
    readonly exports: () => string;
    readonly isCached: boolean;
    saveCache(): void;
    saveUserCache(): void;
  }
  const loadBundle = jest.requireActual<(file: string) => Loaded>('../../entry/code-cache.js');
  const CACHE = 'bundle.js.cache';
  const writeBundle = (word: string) =>
    a.here.write('bundle.js', `module.exports = () => '${word}';`);
  const cache = () => readFileSync(a.here.at(CACHE));

  function load(): [word: string, isCached: boolean] {
    const { exports, isCached } = loadBundle(a.here.at('bundle.js'));
    return [exports(), isCached];
  }

  beforeEach(() => {
    jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: a.here.at('user') });
    const first = loadBundle(a.here.at(writeBundle('old')));
    first.exports();
    first.saveCache();
  });
  afterEach(() => jest.restoreAllMocks());

  test('is used if it matches the bundle', () => {
    expect(load()).toEqual(['old', true]);
  });

  test("is kept in the user's directory if the build has none, unless others can write there", () => {
    rmSync(a.here.at(CACHE));
    loadBundle(a.here.at('bundle.js')).saveUserCache();
    expect(load()).toEqual(['old', true]);
    chmodSync(a.here.at('user/ringsim'), 0o777);
    expect(load()).toEqual(['old', false]);
  });

  test("is not needed if the user's directory cannot be created", () => {
    rmSync(a.here.at(CACHE));
    rmSync(a.here.at('user'), { recursive: true });
    a.here.write('user', 'a file');
    loadBundle(a.here.at('bundle.js')).saveUserCache();
    expect(load()).toEqual(['old', false]);
  });

  test('is ignored after a change that keeps the length of the bundle', () => {
    writeBundle('new');
    expect(load()).toEqual(['new', false]);
  });

  test('is ignored by another version of Node.js', () => {
    const { version } = process;
    Object.defineProperty(process, 'version', { value: 'v0.0.0' });
    try {
      expect(load()).toEqual(['old', false]);
    } finally {
      Object.defineProperty(process, 'version', { value: version });
    }
  });

  test.each<[string, () => unknown]>([
    ['empty', () => a.here.write(CACHE, '')],
    ['half written', () => a.here.write(CACHE, cache().subarray(0, 200))],
    ['damaged', () => a.here.write(CACHE, cache().fill(0xff, 200, 204))],
    [
      'too long',
      () => {
        appendFileSync(a.here.at(CACHE), 'x');
      },
    ],
    [
      'missing',
      () => {
        rmSync(a.here.at(CACHE));
      },
    ],
    [
      'unreadable',
      () => {
        rmSync(a.here.at(CACHE));
        mkdirSync(a.here.at(CACHE));
      },
    ],
  ])('is ignored if it is %s', (_, spoil) => {
    spoil();
    expect(load()).toEqual(['old', false]);
  });
});

test('runs never write to the installation, so it can be read-only or shared', () => {
  const { here } = a;
  for (const part of ['Application', 'entry', 'dist/course.js']) {
    cpSync(join(ROOT, part), here.at('copy', part), { recursive: true });
  }
  here.write('copy/dist/course.js.cache', 'damaged');
  here.write('a.conf', QUICK);
  const modified = () => statSync(here.at('copy/dist')).mtimeMs;
  const before = modified();
  const run = (out: string) =>
    `XDG_CACHE_HOME=$PWD/user copy/Application a.conf --quiet --out ${out}`;
  const { stdout } = here.shell(`${run('one')} & ${run('two')}; wait`);
  expect(stdout.match(/earned all 3 points/g)).toHaveLength(2);
  expect([modified(), here.read('copy/dist/course.js.cache')]).toEqual([before, 'damaged']);
  expect(readdirSync(here.at('user/ringsim'))).toEqual([expect.stringMatching(/\.cache$/)]);
});

test('the course bundle omits the code that a .conf file cannot use', () => {
  const { outputs } = JSON.parse(
    readFileSync(join(ROOT, '.build/meta/course.js.json'), 'utf8'),
  ) as {
    outputs: Record<string, { inputs: Record<string, { bytesInOutput: number }> }>;
  };
  const files = Object.entries(outputs['dist/course.js']!.inputs)
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .map(([file]) => file);
  // The scenario builder uses the data types of apps.
  const unused =
    /\/(apps|compiler|lua|production|redis|search|server)\/(?!process-types)|checks\/expectations/;
  expect(files).toContain('src/simulation/kernel.ts');
  expect(files.filter((file) => unused.test(file))).toEqual([]);
});
