import { expectMembership, expectOperations, MEMBERSHIP_NAMES } from './support/cli-membership';

/** sizes.slow.ts covers 200 nodes and more. */
const NODES = 100;

test.each(MEMBERSHIP_NAMES)(
  `%s at ${NODES} nodes: all nodes join, and survivors remove the failed nodes`,
  (name) => {
    expectMembership(name, NODES);
  },
);

test(`read at ${NODES} nodes earns every point`, () => {
  expectOperations('READ', NODES);
});
