/** The course's ring. */

import type { Address } from '../../src/node/base/address';
import type { RingPlan } from '../../src/node/ring/observed-ring';
import { COURSE_RING } from '../../src/node/ring/placement/ring-settings';
import { ringOf } from '../../src/node/ring/placement/initial-ring';
import { createTokenSpace } from '../../src/node/ring/placement/token-space';
import type { TokenRing } from '../../src/node/ring/placement/token-ring';

/** The course's ring plan, in which every live node is an owner. */
export const COURSE_PLAN: RingPlan = { space: createTokenSpace(COURSE_RING), owners: undefined };

export function courseRing(nodes: readonly Address[]): TokenRing {
  return ringOf(COURSE_PLAN.space, nodes);
}
