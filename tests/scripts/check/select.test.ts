import { select } from '../../../scripts/check/select';
import { elapsedSeconds, integrationSuites, type Suite } from '../../../scripts/check/suites';
import { ROOT } from '../../support/cli-program';

function suite(name: string, seconds = 10, source = ''): Suite {
  return { path: `tests/${name}.integration.ts`, seconds, source };
}

const namesOf = (suites: readonly Suite[]) =>
  suites.map(({ path }) => path.slice('tests/'.length, -'.integration.ts'.length));

const SUITES = [
  suite('cli/commands/kv', 1),
  suite('cli/flags', 20),
  suite('cli/help'),
  suite('client/retry', 10, "import { start } from '../support/nodes';"),
  suite('docs/guides'),
  suite('end-to-end/sizes'),
  suite('examples/chord'),
  suite('package/exports'),
  suite('viewer/page', 10, "load('testcases/my store.yaml'); load('bench/search/bugs.yaml');"),
];

test.each([
  ['src/cli/main.ts', ['cli/help', 'cli/flags', 'cli/commands/kv']],
  ['src/cli/flags.ts', ['cli/flags', 'cli/help', 'cli/commands/kv']],
  ['src/cli/commands/ring.ts', ['cli/commands/kv']],
  ['src/cli/commands/without/suites.ts', ['cli/commands/kv']],
  ['src/common/heap.ts', []],
  ['src/index.ts', ['package/exports']],
  ['tests/cli/help.integration.ts', ['cli/help']],
  ['tests/cli/deleted.integration.ts', []],
  ['tests/cli/help.test.ts', []],
  ['tests/support/nodes.ts', ['client/retry']],
  ['tests/viewer/support/tab.ts', ['viewer/page']],
  ['README.md', ['docs/guides']],
  ['docs/guides/faults.md', ['docs/guides']],
  ['examples/chord/node.ts', ['examples/chord']],
  ['testcases/my store.yaml', ['viewer/page', 'end-to-end/sizes']],
  ['bench/search/bugs.yaml', ['viewer/page']],
  ['LICENSE', []],
])('a change to %s selects %j, nearest first', (file, expected) => {
  expect(namesOf(select([file], SUITES, Infinity).selected)).toEqual(expected);
});

test('suites beyond the budget are deferred, and faster ones take their place', () => {
  const { selected, deferred, unrelated } = select(['src/cli/a.ts', 'src/cli/b.ts'], SUITES, 15);
  expect(namesOf(selected)).toEqual(['cli/help', 'cli/commands/kv']);
  expect(namesOf(deferred)).toEqual(['cli/flags']);
  expect(unrelated).toEqual(SUITES.slice(3));
});

test('an edited suite runs beyond the budget, with the suites that do not delay it', () => {
  const { selected, deferred } = select(['src/cli/a.ts', SUITES[2]!.path], SUITES, 0);
  expect(namesOf(selected)).toEqual(['cli/help', 'cli/commands/kv']);
  expect(namesOf(deferred)).toEqual(['cli/flags']);
});

test('suites share three workers, but take at least as long as the slowest', () => {
  const estimate = (...times: number[]) => elapsedSeconds(times.map((time) => suite('a', time)));
  expect([estimate(), estimate(30, 3), estimate(6, 6, 6, 6)]).toEqual([0, 30, 8]);
});

test.each(['Makefile', 'package.json', 'Dockerfile', 'proto/kv.proto', 'testcases/new.yaml'])(
  'the folder for %s has suites in this repository',
  (file) => {
    const suites = integrationSuites(ROOT).map((each) => ({ ...each, source: '' }));
    expect(select([file], suites, Infinity).selected).not.toEqual([]);
  },
);
