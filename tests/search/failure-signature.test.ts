import type { UnmetExpectation } from '../../src/experiment/run-evaluator';
import { crashSignature, failureSignature } from '../../src/search/failure-signature';
import { ReactorError } from '../../src/simulation/execution-context';

function shortfall(name: string, reason: string, isUndecided = false): UnmetExpectation {
  return { name, verb: 'failed', reason, line: '', isUndecided, isExplainable: true, index: 0 };
}

function reasonOf(reason: string): string | undefined {
  return failureSignature({ unmet: [shortfall('check', reason)] })?.reason;
}

test('the signature is the first failed check, ignoring undecided checks', () => {
  const unmet = [
    shortfall('viewsAgree', 'too early', true),
    shortfall('replicated', 'why'),
    shortfall('outcome', 'another'),
  ];
  expect(failureSignature({ unmet })).toEqual({ check: 'replicated', reason: 'why' });
  expect(failureSignature({ unmet: unmet.slice(0, 1) })).toBeUndefined();
});

test.each([
  [
    'a read of "cart" returned "v0" at tick 10072, though a newer write had been acknowledged',
    'a read of "a; \\"b" returned "v17; n3" at tick 9, though a newer write had been acknowledged',
    'a read of … returned … at …, though a newer write had been acknowledged',
  ],
  [
    'n3 lacks "k1", which n1, n2 have; n3 lacks "k2", which n1 has',
    'n1, n2, n4 and 2 more lack "k", which n3 has; and 7 more',
    '… lack …, which … have',
  ],
  [
    'a live node was suspected 1 time, more than 0',
    'a live node was suspected 12 times, more than 0',
    'a live node was suspected … times, more than …',
  ],
  [
    'no order of the operations on "k" explains: update "b" at tick 4, read returned "a" at tick 6',
    'no order of the operations on "j" explains: delete at 1.2 s, read returned nothing at 2 s, and 3 earlier',
    'no order of the operations on … explains: …',
  ],
  ['41.5 messages per node', '7 messages per node', '… messages per node'],
  ['n2 removed n1 at 950 ms', 'n4 removed n3 at 10.072 s', '… removed … at …'],
])('%s has the same signature as %s', (one, other, inGeneral) => {
  expect(reasonOf(one)).toBe(inGeneral);
  expect(reasonOf(other)).toBe(inGeneral);
});

test('reasons that differ in more than names and numbers have different signatures', () => {
  const stale = reasonOf('a read of "k" returned "v" at tick 7, which was never written');
  expect(stale).not.toBe(reasonOf('a read of "k" returned nothing at tick 7'));
});

test("a crash signature is the node's error, without the node, tick or event", () => {
  const cause = new TypeError('no entry 17');
  const thrown = new ReactorError('node n3, tick 8, event 90: TypeError: no entry 17', { cause });
  const failure = { check: 'crash', reason: 'TypeError: no entry …' };
  expect(crashSignature(thrown)).toEqual(failure);
  expect(crashSignature(new TypeError('no entry 4'))).toEqual(failure);
  expect(crashSignature('no entry 4')).toEqual({ check: 'crash', reason: 'no entry …' });
});
