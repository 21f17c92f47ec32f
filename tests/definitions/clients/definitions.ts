import type { Definitions } from '../definition';
import { cacheCoherent } from './cache';
import { healthyQuorumServes } from './healthy-quorum';
import * as locks from './locks';
import * as reads from './reads';
import { availability, outcome } from './service';

export const DEFINITIONS = {
  ...reads,
  ...locks,
  cacheCoherent,
  availability,
  outcome,
  healthyQuorumServes,
} satisfies Definitions;
