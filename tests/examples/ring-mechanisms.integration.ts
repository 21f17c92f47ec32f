/** Each test of `examples/ring.test.js` notices a bug in its mechanism, and some also test a user's store. */

import { readFileSync } from 'node:fs';
import quorumStore from '../../examples/quorum-store';
import { LastWriteWins } from '../../src/hash-table/conflicts/last-write-wins';
import { AntiEntropy } from '../../src/hash-table/repair/anti-entropy';
import { HintedHandoff } from '../../src/hash-table/repair/hinted-handoff';
import { RangeStreamer } from '../../src/hash-table/streaming/range-streamer';
import { Replica } from '../../src/hash-table/replica/replica';
import { Coordinator } from '../../src/hash-table/requests/eventual/coordinator';
import { BlockingRepairs } from '../../src/hash-table/requests/eventual/blocking-repair';
import { RingVersion } from '../../src/hash-table/ring/ring-version';
import type { StoredRecord } from '../../src/host/stored-record';
import * as library from '../../src/index';
import '../../src/jest/index';
import { type AddTest, seededTest } from '../../src/jest/test-seeds';
import { Heartbeat } from '../../src/membership/heartbeat/heartbeat';
import { MemberStates } from '../../src/membership/swim/member-states';
import { patchMethod } from '../support/patch-method';
import { scaledTrials } from '../support/trials';

type Bug = Parameters<typeof patchMethod>;

const EXAMPLE = readFileSync('examples/ring.test.js', 'utf8');
const create = jest.fn(quorumStore.create);
const skip = () => () => undefined;

const withQuorum = (required: number): Bug => [
  Coordinator,
  'decide',
  (decide) =>
    function (this: Coordinator, job, call: { quorum: object }) {
      Object.assign(call.quorum, { required });
      decide.call(this, job, call);
    },
];

/** For the start of each test's title, a bug in its mechanism. */
const BUGS: Readonly<Record<string, Bug>> = {
  'a new node joins': [Heartbeat, 'handleJoin', skip],
  'a crashed node is suspected': [Heartbeat, 'removeNode', skip],
  'a suspected node refutes': [
    MemberStates,
    'applyUpdate',
    (apply) =>
      function (
        this: { node: { host: { self: number } } },
        from: number,
        update: { member: number },
      ) {
        if (update.member !== this.node.host.self) apply.call(this, from, update);
      },
  ],
  'a key is stored on its three replicas': [
    RingVersion,
    'preferenceList',
    (list) =>
      function (this: RingVersion, key: string, count: number): unknown {
        return list.call(this, key, count + 1);
      },
  ],
  'a key is created, updated, read and deleted': withQuorum(3),
  'only the majority side': withQuorum(1),
  'a read repairs': [
    BlockingRepairs,
    'begin',
    () => (_call, _found, done: (isRepaired: boolean) => void) => {
      done(true);
    },
  ],
  'a replica that missed a write': [HintedHandoff, 'handOff', skip],
  'anti-entropy copies': [AntiEntropy, 'onKeys', skip],
  'a tombstone keeps': [
    LastWriteWins,
    'adds',
    (adds) =>
      function (this: LastWriteWins, incoming: StoredRecord, present: StoredRecord): unknown {
        return incoming.deleted === present.deleted
          ? adds.call(this, incoming, present)
          : present.deleted;
      },
  ],
  'a new owner receives': [RangeStreamer, 'onRing', skip],
  'the production node keeps a counter': [Replica, 'loadRecord', skip],
};

/** Evaluates the example against the sources, and returns each test's group, title and body. */
function testsOf(source: string): { group: string; title: string; body: () => unknown }[] {
  const tests: ReturnType<typeof testsOf> = [];
  let group = '';
  const add: AddTest = (title, body) => tests.push({ group, title, body });
  const describe = (name: string, define: () => void) => {
    group = name;
    define();
  };
  const evaluate = (0, eval)(`(require, describe, test, userStore) => {${source}}`) as (
    ...scope: unknown[]
  ) => void;
  evaluate(
    () => library,
    describe,
    { seeds: seededTest(add, () => expect.getState()) },
    { ...quorumStore, create },
  );
  return tests;
}

const TESTS = testsOf(EXAMPLE);

afterEach(() => jest.restoreAllMocks());

test.each(TESTS)('$title fails with a bug in its mechanism', ({ title, body }) => {
  const [, bug] = Object.entries(BUGS).find(([start]) => title.startsWith(start))!;
  patchMethod(...bug);
  // Anti-entropy would restore what each node loses before the next one restarts.
  if (title.startsWith('the production')) patchMethod(AntiEntropy, 'onKeys', skip);
  // A crash does not count: one of the test's own assertions or waits must fail.
  expect(body).toThrow(
    /^(\S*expect\(|\w+ gave up|Cannot read properties of undefined \(reading 'value)/,
  );
});

describe("with a user's store", () => {
  const source = EXAMPLE.replace('const store = undefined', 'const store = userStore');
  const tests = testsOf(source.replace('test.seeds(1)', `test.seeds(${scaledTrials(100, 3)})`));

  test.each(tests.filter(({ group }) => ['membership', 'reads and writes'].includes(group)))(
    '$title',
    ({ body }) => {
      create.mockClear();
      body();
      expect(create).toHaveBeenCalled();
    },
  );
});
