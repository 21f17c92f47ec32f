/** Installs the tarball beside the oldest and the newest supported versions of the test tools. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sweep } from '../support/trials';
import { InstalledPackage, TARBALL, TYPED_MATCHERS } from './support/installed-package';

const IMPORTS = {
  jest: "import 'ringsim/jest';",
  globals: "import 'ringsim/jest'; import { expect, test } from '@jest/globals';",
  vitest: "import { expect } from 'vitest'; import { test } from 'ringsim/vitest';",
};

/** Valid as JavaScript and as TypeScript. */
const TESTS = `
const scenario = cluster({ nodes: 2, duration: '5s', expect: ['noFalseRemovals'] });
test.search(scenario, { seeds: 2, faults: false });
test.seeds(1)('the events', ({ seed }) => {
  const run = runScenario(scenario, { seed });
  const started = expect.objectContaining({ kind: 'started' });
  expect(run).toMeetExpectations();
  expect(run).toHaveEventsInOrder([started, { kind: 'joined', time: { to: '4s' } }]);
  expect(run.events).toStrictEqual([...run.events]);
  expect(run.events).toEqual(expect.arrayContaining([started]));
  expect(run.events).toContainEqual(started);
  expect(run.events).toContain(run.events.where({ node: expect.any(String) })[0]);
  expect(run.events).toHaveLength(run.events.where({}).length);
  expect(() => expect(run.events).toEqual([])).toThrow(/equal/i);
  expect(run.events).toMatchSnapshot();
  expect([...run.events]).toMatchSnapshot();
});`;

const TYPES = `
import { cluster, type EventList, runScenario } from 'ringsim';
export * as check from 'ringsim/check';
export * as client from 'ringsim/client';
${TESTS}
test.only.seeds(1)('x', ({ seed }) => {${TYPED_MATCHERS}});
const base = { duration: '20s', nodes: 3 } as const;
const events: EventList = runScenario(cluster({ ...base, expect: ['viewsAgree'] }), { seed: 42 }).events;
for (const node of ['n1', 'n2']) events.where({ node });`;

const projects = {} as Record<'oldest' | 'newest', InstalledPackage>;

beforeAll(() => {
  projects.newest = new InstalledPackage(undefined, join(__dirname, 'newest'));
  const tarball = join(projects.newest.path, TARBALL);
  projects.oldest = new InstalledPackage(tarball, join(__dirname, 'oldest'));
}, 600_000);

afterAll(() => {
  for (const project of Object.values(projects)) project.remove();
});

function expectSuccess(project: InstalledPackage, command: string): void {
  const [tool, ...args] = command.split(' ');
  const { code, stdout, stderr } = project.run(`node_modules/.bin/${tool!}`, ...args);
  expect(code === 0 ? '' : `${stdout}${stderr}exit code ${String(code)}`).toBe('');
}

const LINTERS = [
  `publint run ${TARBALL} --strict`,
  `attw ${TARBALL} --exclude-entrypoints vitest`,
  // Vitest itself cannot be required.
  `attw ${TARBALL} --entrypoints vitest --ignore-rules cjs-resolves-to-esm`,
];

test.each(sweep(LINTERS.slice(0, 1), LINTERS.slice(1)))('%s finds no problem', (command) => {
  expectSuccess(projects.newest, command);
});

const NAMES = '{ cluster, runScenario }';
const RUNNERS = {
  jest: [
    'jest --transform={}',
    'a.test.js',
    `require('ringsim/jest'); const ${NAMES} = require('ringsim');`,
  ],
  vitest: ['vitest run', 'b.test.mjs', `${IMPORTS.vitest} import ${NAMES} from 'ringsim';`],
} as const;

test.each(
  sweep<[keyof typeof projects, keyof typeof RUNNERS]>(
    [
      ['oldest', 'jest'],
      ['oldest', 'vitest'],
      ['newest', 'vitest'],
    ],
    // The other suites run under the same major version.
    [['newest', 'jest']],
  ),
)('the %s %s treats the events as an array', (age, runner) => {
  const project = projects[age];
  const [command, file, imports] = RUNNERS[runner];
  project.write(file, imports + TESTS);
  expectSuccess(project, `${command} ${file} --testTimeout=300000 -u`);
  const snapshots = readFileSync(join(project.path, '__snapshots__', `${file}.snap`), 'utf8');
  const [list, array] = snapshots.match(/= `[^`]*`/g)!;
  expect(list).toContain('"kind": "started"');
  expect(list).toBe(array);
});

test.each([
  ['oldest', 'jest', 'ts', '--module commonjs'],
  ['oldest', 'globals', 'cts', '--module node16'],
  // Vitest's own declarations need TypeScript 5.2.
  ['oldest', 'vitest', 'ts', '--module esnext --moduleResolution bundler --skipLibCheck'],
  ['newest', 'globals', 'mts', '--module nodenext'],
  ['newest', 'vitest', 'mts', '--module node16'],
] as const)('the %s TypeScript compiles %s.%s with %s', (age, front, extension, flags) => {
  const file = `${front}.${extension}`;
  projects[age].write(file, IMPORTS[front] + TYPES);
  const types = front === 'jest' ? 'jest' : 'node';
  const strict = '--noEmit --strict --skipDefaultLibCheck --target es2020';
  expectSuccess(projects[age], `tsc ${file} ${flags} ${strict} --types ${types}`);
});
