import { clockwise } from '../../examples/chord/circle';
import { CHECKS, properties } from '../../examples/chord/properties';

const NODES = clockwise([1, 2, 3, 4, 5]);
const OPTIONS = {
  rules: 'corrected',
  check: 'required',
  r: 2,
  periodTicks: 200,
  joinTicks: 200,
  replyTicks: 30,
};

/** @param lists the successors of the nodes 0, 1 and so on in clockwise order; `-` for a dead one */
function runOf(lists: string) {
  const states = lists.split(' ').map((list, i) => {
    const successors = list.match(/\d/g)?.map((digit) => NODES[Number(digit)]!) ?? [];
    return [NODES[i]!, { self: NODES[i]!, predecessor: undefined, successors, keys: [] }] as const;
  });
  return {
    byAddress: new Map(states),
    memory: properties.memory(),
    now: 0,
    faults: [],
    options: OPTIONS,
  };
}

test.each([
  ['12 20 01', []],
  ['1 2 3 -', ['atLeastOneRing']],
  ['2 3 0 1', ['atMostOneRing']],
  ['2 0 1', ['orderedRing']],
  ['1 0 3 -', ['connectedAppendages']],
  ['2 0 0', ['orderedMerges']],
  ['0 0 1', ['orderedAppendages']],
  ['13 24 34 40 01', ['validSuccessorList']],
])('the successors %s violate %j', (lists, expected) => {
  const violated = CHECKS.filter((check) => {
    return (
      typeof properties.invariants({ ...OPTIONS, check })[check]?.([], runOf(lists)) === 'string'
    );
  });
  expect(violated).toEqual(expected);
});

test.each([
  ['12 23 30 01', []],
  ['12 20 01', ['enoughPrincipals']],
  ['12 23 34 40 -', ['liveSuccessor']],
])('with the successors %s, a crash of the first node breaks %j', (lists, expected) => {
  const fault = { kind: 'crash', node: `n${NODES[0]!}`, address: NODES[0]! } as const;
  const broken = Object.entries(properties.assumptions).filter(
    ([, holds]) => !holds(fault, [], runOf(lists)),
  );
  expect(broken.map(([name]) => name)).toEqual(expected);
});
