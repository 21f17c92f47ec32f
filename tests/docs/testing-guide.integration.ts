/** Each example of the testing guide must fail once what its title names is broken. */

import { transformSync } from 'esbuild';
import * as library from '../../src/index';
import '../../src/jest/index';
import { searchingTest } from '../../src/jest/test-search';
import { type AddTest, seededTest } from '../../src/jest/test-seeds';
import { Heartbeat } from '../../src/membership/heartbeat/heartbeat';
import { Stabilizer } from '../../src/hash-table/repair/stabilizer';
import { Replica } from '../../src/hash-table/replica/replica';
import { Coordinator } from '../../src/hash-table/requests/eventual/coordinator';
import { codeBlocksOf, readDocument } from '../support/documents';
import { patchMethod } from '../support/patch-method';

type Bug = Parameters<typeof patchMethod>;

const skip = () => () => undefined;
const REMOVES_SUSPECTS: Bug = [
  Heartbeat,
  'suspectNode',
  (suspect) =>
    function (this: { removeNode(row: number): void }, row: number) {
      suspect.call(this, row);
      this.removeNode(row);
    },
];

const NEEDS_ONE_REPLY: Bug = [
  Coordinator,
  'decide',
  (decide) =>
    function (this: Coordinator, job, call: { quorum: object }) {
      Object.assign(call.quorum, { required: 1 });
      decide.call(this, job, call);
    },
];

/** For each title, one bug for each of its claims. */
const BUGS: Readonly<Record<string, readonly Bug[]>> = {
  'a read needs two of three replicas': [NEEDS_ONE_REPLY],
  'a read repairs an outdated replica': [[Replica, 'onCopy', skip]],
  'a crashed node is removed and its keys are re-replicated': [
    [Heartbeat, 'removeNode', skip],
    [Stabilizer, 'onRing', skip],
  ],
  'a node that pauses briefly is suspected, but not removed': [
    [Heartbeat, 'suspectNode', skip],
    REMOVES_SUSPECTS,
  ],
  'views converge after a partition': [[Heartbeat, 'refute', skip]],
  'a read finds an acknowledged write': [NEEDS_ONE_REPLY],
  'every node joins': [[Heartbeat, 'requestJoin', skip]],
};

/** The text gives a fix for each example that fails as written. */
const FIXES: Readonly<Record<string, readonly [RegExp, string]>> = {
  'quorum.test.ts': [/replication: .*/, 'replication: { r: 2, w: 2 }'],
};

const GUIDE = 'docs/guides/testing.md';
const EXAMPLES = codeBlocksOf(GUIDE).filter(({ content }) => /^test\b/m.test(content));

/** Evaluates an example against the sources, and returns its tests with their titles. */
function testsOf(source: string): Map<string, (() => unknown)[]> {
  const tests = new Map<string, (() => unknown)[]>();
  const add: AddTest = (name, body) => {
    const title = name.replace(/, seed \d+$|: meets its .*/, '');
    tests.set(title, [...(tests.get(title) ?? []), body]);
  };
  const running = () => expect.getState();
  const search: typeof test.search = (scenario, options, assertion) => {
    // The added checks would find the bug before the example's own assertion.
    const skipChecks = [
      'writesReachQuorum',
      'acknowledgedWritesSurvive',
      'quorumsMeet',
      'quorumsKeepAcknowledged',
      'deletesStayDeleted',
    ] as const;
    const own = { ...(scenario as library.Scenario), skipChecks };
    searchingTest(add, running)(own, { ...options, shrink: false }, assertion);
  };
  const collector = Object.assign(add, { seeds: seededTest(add, running), search });
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  const evaluate = (0, eval)(`(require, test) => {${code}}`) as (...scope: unknown[]) => void;
  evaluate(() => ({ ...library, test: collector, expect }), collector);
  return tests;
}

afterEach(() => jest.restoreAllMocks());

test('there is an example for each title', () => {
  const titles = EXAMPLES.flatMap(({ content }) => [...testsOf(content).keys()]);
  expect(titles.sort()).toEqual(Object.keys(BUGS).sort());
});

test.each(EXAMPLES)('$file passes, and fails with each bug', ({ file, content }) => {
  const fix = FIXES[file!];
  if (fix) expect(readDocument(GUIDE)).toContain(`\`${fix[1]}\``);
  for (const [title, bodies] of testsOf(fix ? content.replace(fix[0], `${fix[1]},`) : content)) {
    const runAll = () => bodies.map((body) => body());
    runAll();
    for (const bug of BUGS[title]!) {
      patchMethod(...bug);
      // A crash does not count: one of the example's own assertions or waits must fail.
      expect(runAll).toThrow(/^(\S*expect\(|\w+ gave up)/);
      jest.restoreAllMocks();
    }
  }
});
