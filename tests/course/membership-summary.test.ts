import * as fc from 'fast-check';
import { formatDottedAddress } from '../../src/host/base/address';
import { MembershipSummary } from '../../src/course/membership-summary';

function change(node: number, member: number, time: number, kind = 'joined') {
  const text = `Node ${formatDottedAddress(member)} ${kind} at time ${time}`;
  return { address: formatDottedAddress(node), time, text };
}

/** The summary line of a node that saw these members join at tick 7. */
function joining(...members: number[]): string {
  const summary = new MembershipSummary();
  for (const member of members) summary.add(change(1, member, 7));
  return summary.lines()[0]!.text;
}

test('a line lists the joins and removals that a node saw, with their ticks', () => {
  const summary = new MembershipSummary();
  for (let member = 1; member <= 10; member++) summary.add(change(3, member, member % 5));
  summary.add(change(3, 2, 121, 'removed'));
  expect(summary.lines()).toEqual([
    { node: 3, text: 'joined 10: n1..n10 at 0..4  removed 1: n2 at 121' },
  ]);
});

test('lines are sorted by node and aligned', () => {
  const summary = new MembershipSummary();
  for (const node of [10, 2, 300]) summary.add(change(node, node, 1));
  summary.add(change(300, 4, 30));
  for (const node of [10, 300, 7]) summary.add(change(node, 5, 121, 'removed'));
  expect(summary.lines()).toEqual([
    { node: 2, text: 'joined 1: n2 at 1' },
    { node: 7, text: `${' '.repeat(27)}  removed 1: n5 at 121` },
    { node: 10, text: `${'joined 1: n10 at 1'.padEnd(27)}  removed 1: n5 at 121` },
    { node: 300, text: 'joined 2: n4, n300 at 1..30  removed 1: n5 at 121' },
  ]);
});

test.each([
  [[5], 'joined 1: n5 at 7'],
  [[5, 5], 'joined 2: n5 at 7'],
  [[3, 1, 2], 'joined 3: n1..n3 at 7'],
  [[1, 2, 4], 'joined 3: n1..n2, n4 at 7'],
  [[2, 4, 5, 6, 7], 'joined 5: n2, n4..n7 at 7'],
  [[1, 3, 5, 7, 9], 'joined 5: n1, n3 +3 at 7'],
  [[100, 300, 500, 501], 'joined 4: n100 +3 at 7'],
  [[100, 101, 300, 500, 700], 'joined 5: n100 +4 at 7'],
  [[0x7fffffff, 1], 'joined 2: n1 +1 at 7'],
])('%j is formatted as "%s"', (members, text) => {
  expect(joining(...members)).toBe(text);
});

test('ignores entries that are not valid joins or removals', () => {
  const summary = new MembershipSummary();
  const { address, time } = change(1, 1, 1);
  for (const text of [
    'APP',
    'Trying to join...',
    'Node failed at time=100',
    'Node 2.0.0.0:0 joined at time',
    'Node 0.0.0.0:0 joined at time 1',
    'Node 2.0.0.0:0 joined at time 1.',
    ' Node 2.0.0.0:0',
    'Node -128.0.0.0:0 removed at time 9',
    'Node 999.0.0.0:0 removed at time 9',
  ]) {
    expect(summary.add({ address, time, text })).toBe(false);
  }
  expect(summary.add({ ...change(1, 1, 1), address: '-1.0.0.0:0' })).toBe(false);
  expect(summary.lines()).toEqual([]);
});

test('a line of any course run fits in 80 columns, including the node name', async () => {
  const anyMembers = fc.uniqueArray(fc.integer({ min: 1, max: 1000 }), { minLength: 1 });
  await fc.assert(
    fc.property(anyMembers, anyMembers, (joined, removed) => {
      const summary = new MembershipSummary();
      for (const member of joined) summary.add(change(1000, member, member % 700));
      for (const member of removed) summary.add(change(1000, member, member % 700, 'removed'));
      const [{ text } = { text: '' }] = summary.lines();
      expect(`n1000  ${text}`.length).toBeLessThanOrEqual(80);
      expect(text).toContain(`joined ${joined.length}: `);
      expect(text).toContain(`removed ${removed.length}: `);
    }),
    { seed: 1, numRuns: 500 },
  );
  const summary = new MembershipSummary();
  for (let member = 1; member <= 1000; member++) summary.add(change(1000, member, member % 140));
  for (let member = 251; member <= 750; member++) {
    summary.add(change(1000, member, 121 + (member % 10), 'removed'));
  }
  expect(summary.lines()[0]!.text).toBe(
    'joined 1000: n1..n1000 at 0..139  removed 500: n251..n750 at 121..130',
  );
});

test('keeps at most 1,000 nodes and 1,000 members per node, and counts the rest', () => {
  const summary = new MembershipSummary();
  for (let node = 1; node <= 1500; node++) expect(summary.add(change(node, 1, 1))).toBe(true);
  expect(summary.lines()).toHaveLength(1000);
  expect(summary.omitted).toBe(500);
  for (let member = 1; member <= 1500; member++) summary.add(change(1, member, 2));
  expect(summary.lines()[0]!.text).toMatch(/^joined 1501: n1\.\.n1000 at 1\.\.2 *$/);
});
