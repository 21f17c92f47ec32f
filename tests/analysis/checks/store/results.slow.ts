/** Tests how the store checks read each result of each operation. */

import { cluster, keyValueStore, runScenario } from 'ringsim';
import { QuorumsMeet } from '../../../../src/analysis/checks/store/quorums-meet';
import { ReadsAreMonotone } from '../../../../src/analysis/checks/store/reads-are-monotone';
import { PurgeTracker } from '../../../../src/analysis/trackers/purge-tracker';
import { SiblingTracker } from '../../../../src/analysis/trackers/sibling-tracker';
import { StalenessTracker } from '../../../../src/analysis/trackers/staleness-tracker';
import type { EventSink } from '../../../../src/host/base/events';
import { REASONS } from '../../../../src/hash-table/messages/store-messages';
import type { OperationResult, StoreOperation } from '../../../../src/plugins/running/store-api';
import { StoreHistory } from '../../support/store-history';

type Type = StoreOperation['type'];
/** An operation, the store's response to it, and the value that it writes or returns. */
type Step = readonly [Type, OperationResult, string?];

const MISSING = undefined;
const OLD = '1';
const NEW = '5';
const SUM = '6';

/** Returns the verdicts on a store that gives the listed responses, one operation at a time. */
function verdictsOn(steps: readonly Step[], atomic: boolean): Record<string, string> {
  const store = keyValueStore({
    name: 'scripted',
    ownsNode: true,
    atomic,
    messages: {},
    create: () => ({
      onMessage: jest.fn(),
      onOperation: ({ type, request }, respond) => {
        const [, result, value] = steps[request - 1]!;
        respond(result, type === 'increment' ? SUM : value);
      },
    }),
  });
  const operations = steps.map(([operation, , value], i) => ({
    at: `${10 * (i + 1)}ms` as const,
    operation,
    key: 'k',
    coordinator: 'n1' as const,
    ...(operation === 'read' || operation === 'delete' ? {} : { value: value! }),
    ...(operation === 'compareAndSet' ? { expected: OLD } : {}),
  }));
  const scenario = {
    nodes: 3,
    duration: '100ms',
    replication: {},
    workload: { operations },
    expect: [
      'linearizable',
      'acknowledgedWritesSurvive',
      'deletesStayDeleted',
      'readsWereWritten',
      { availability: { atLeast: '100%' } },
    ],
  } as const;
  const { expected } = runScenario(cluster(scenario, { store }));
  return Object.fromEntries(expected.map(({ verdict }) => [verdict.check, verdict.verdict]));
}

const read = (value: string | undefined): Step =>
  value === MISSING ? ['read', 'notFound'] : ['read', 'ok', value];
const passIf = (isRight: boolean) => (isRight ? 'pass' : 'fail');
const isServed = (result: OperationResult) => result !== 'refused' && result !== 'unknown';

describe('a read after an acknowledged write', () => {
  test.each<[Step, string, string, string]>([
    [read(OLD), 'pass', 'pass', 'pass'],
    [read(NEW), 'fail', 'fail', 'pass'],
    [read(MISSING), 'fail', 'pass', 'pass'],
    [['read', 'refused'], 'unknown', 'unknown', 'fail'],
    [['read', 'unknown'], 'unknown', 'unknown', 'fail'],
  ])('%j', (step, isFresh, readsWereWritten, availability) => {
    expect(verdictsOn([['put', 'ok', OLD], step], false)).toEqual({
      linearizable: isFresh,
      acknowledgedWritesSurvive: isFresh,
      deletesStayDeleted: 'unknown',
      readsWereWritten,
      availability,
    });
  });
});

/** Each write, its rejections, what it leaves in the key, and a state in which it succeeds. */
const WRITES: [Type, OperationResult[], string | undefined, string | undefined][] = [
  ['put', [], NEW, OLD],
  ['create', ['exists'], NEW, MISSING],
  ['update', ['notFound'], NEW, OLD],
  ['delete', ['notFound'], MISSING, OLD],
  ['setIfAbsent', ['exists'], NEW, MISSING],
  ['compareAndSet', ['notFound', 'mismatch'], NEW, OLD],
  ['increment', ['notInteger'], SUM, OLD],
];
const PLAIN_WRITES = WRITES.slice(0, 4);

const stateOf = (value: string | undefined): Step[] =>
  value === MISSING ? [] : [['put', 'ok', value]];

describe.each(PLAIN_WRITES)('a plain %s', (type, rejections, after) => {
  test.each<OperationResult>(['ok', 'refused', 'unknown', ...rejections])('%s', (result) => {
    const allowed = result === 'ok' ? [after] : result === 'unknown' ? [OLD, after] : [OLD];
    for (const value of [OLD, NEW, MISSING]) {
      const verdicts = verdictsOn([...stateOf(OLD), [type, result, NEW], read(value)], false);
      const verdict = passIf(allowed.includes(value));
      const isDeleted = type === 'delete' && result === 'ok';
      const isInvented = type === 'delete' && value === NEW;
      expect({ value, ...verdicts }).toEqual({
        value,
        linearizable: verdict,
        acknowledgedWritesSurvive: isDeleted ? passIf(!isInvented) : verdict,
        deletesStayDeleted: isDeleted ? passIf(value !== OLD) : 'unknown',
        readsWereWritten: passIf(!isInvented),
        availability: passIf(isServed(result)),
      });
    }
  });
});

describe.each(WRITES)('an atomic %s', (type, rejections, after, before) => {
  test.each<OperationResult>(['ok', 'refused', 'unknown', ...rejections])('%s', (result) => {
    // A rejection is wrong in this state, whatever the read returns.
    const outcomes = { ok: [after], refused: [before], unknown: [before, after] };
    const allowed = result in outcomes ? outcomes[result as keyof typeof outcomes] : [];
    for (const value of [before, after]) {
      const verdicts = verdictsOn([...stateOf(before), [type, result, NEW], read(value)], true);
      expect({ value, ...verdicts }).toMatchObject({
        value,
        linearizable: passIf(allowed.includes(value)),
        availability: passIf(isServed(result)),
      });
    }
  });
});

test.each<[Type, OperationResult, string | undefined]>([
  ['create', 'exists', OLD],
  ['update', 'notFound', MISSING],
  ['delete', 'notFound', MISSING],
  ['setIfAbsent', 'exists', OLD],
  ['compareAndSet', 'notFound', MISSING],
  ['compareAndSet', 'mismatch', SUM],
  ['increment', 'notInteger', 'text'],
])('an atomic %s may answer %s if the key holds %s', (type, result, state) => {
  const steps: Step[] = [...stateOf(state), [type, result, NEW], read(state)];
  expect(verdictsOn(steps, true)).toMatchObject({ linearizable: 'pass', availability: 'pass' });
});

describe("the built-in store's own checks take a read for a missing key only if it says so", () => {
  const ENDS = (['fail', 'unknown'] as const).flatMap((outcome) =>
    REASONS.filter((reason) => !['exists', 'mismatch', 'not an integer'].includes(reason)).map(
      (reason) => ({ outcome, reason }),
    ),
  );

  /** Expects `isReported` only of the read that finds no value after a write and a read of it. */
  function expectOnlyMissing<S extends EventSink>(make: () => S, isReported: (sink: S) => boolean) {
    const reported = ENDS.filter((end) => {
      const trace = new StoreHistory(make());
      trace.at(1).does('put', 'k', 1).at(2).does('read', 'k', 1);
      const request = trace.at(3).createRequest(0, 'read', 'k', '');
      return isReported(trace.invokes(1, request).completes(1, request, end).sink);
    });
    expect(reported).toEqual([{ outcome: 'fail', reason: 'no such key' }]);
  }

  test.each([QuorumsMeet, ReadsAreMonotone])('%p', (Check) => {
    expectOnlyMissing(
      () => new Check(new PurgeTracker(Infinity)),
      (check) => check.verdict().verdict === 'fail',
    );
  });

  test('with vector clocks', () => {
    expectOnlyMissing(
      () => new SiblingTracker(Infinity),
      ({ wrongReads }) => wrongReads.length > 0,
    );
  });

  test('with client caches', () => {
    const scenario = cluster({ nodes: 3, replication: {} });
    let isStale = false;
    expectOnlyMissing(
      () => {
        isStale = false;
        return new StalenessTracker(scenario, ({ staleTicks }) => (isStale ||= staleTicks > 0));
      },
      () => isStale,
    );
  });
});
