/** The definitions of the checks that judge what clients see. */

import type { Definitions } from '../definition';
import { cacheCoherent } from './cache';
import * as locks from './locks';
import * as reads from './reads';
import { availability, healthyQuorumServes, outcome } from './service';

export const DEFINITIONS = {
  ...reads,
  ...locks,
  cacheCoherent,
  availability,
  healthyQuorumServes,
  outcome,
} satisfies Definitions;
