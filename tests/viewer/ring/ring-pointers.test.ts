import { describePointers, pointersOf } from '../../../src/viewer/ring/ring-pointers';

/** Node i + 1 has the successors at index i. All nodes are at the same position. */
const ringOf = (lists: string) =>
  lists.split(' ').map((list, i) => {
    return {
      node: i + 1,
      position: 0.5,
      successors: list.match(/\d/g)?.map(Number) ?? [],
      pointers: [1],
    };
  });

test.each([
  ['- -', ''],
  ['1', 'One ring of 1 node.'],
  ['23 - 12', 'One ring of 2 nodes.'],
  ['2 3 -', 'No ring. No live successor (red): n2.'],
  ['3 3 1', 'One ring of 2 nodes. Skipping a member (amber): n1.'],
  ['2 1 4 3', '2 separate rings. Skipping a member (amber): n2, n4.'],
])('describes the successors %s', (lists, text) => {
  expect(describePointers(pointersOf(ringOf(lists)))).toBe(text);
});
