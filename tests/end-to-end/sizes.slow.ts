/** The course scenarios on large clusters. Takes several minutes. */

import { expectMembership, expectOperations, MEMBERSHIP_NAMES } from './support/cli-membership';

const TIMEOUT_MS = 20 * 60_000;

describe.each([200, 500, 1000])('at %i nodes', (nodes) => {
  test.each(MEMBERSHIP_NAMES)(
    '%s: all nodes join, and survivors remove the failed nodes',
    (name) => {
      expectMembership(name, nodes);
    },
    TIMEOUT_MS,
  );

  test.each(['CREATE', 'READ', 'UPDATE', 'DELETE'])(
    '%s earns every point',
    (operation) => {
      expectOperations(operation, nodes);
    },
    TIMEOUT_MS,
  );
});
