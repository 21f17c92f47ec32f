/** The course's ring. */

import type { Address } from '../../src/host/base/address';
import type { RingPlan } from '../../src/hash-table/ring/observed-ring';
import { COURSE_RING } from '../../src/hash-table/ring/placement/ring-settings';
import { ringOf } from '../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../src/hash-table/ring/placement/token-space';
import type { TokenRing } from '../../src/hash-table/ring/placement/token-ring';

/** The course's ring plan, in which every live node is an owner. */
export const COURSE_PLAN: RingPlan = { space: createTokenSpace(COURSE_RING), owners: undefined };

export function courseRing(nodes: readonly Address[]): TokenRing {
  return ringOf(COURSE_PLAN.space, nodes);
}
