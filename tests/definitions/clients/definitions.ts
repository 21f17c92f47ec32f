import type { Definitions } from '../definition';
import { cacheCoherent } from './cache';
import { healthyQuorumServes } from './healthy-quorum';
import { healthyQuorumStaysFast } from './latency';
import * as locks from './locks';
import {
  acknowledgedWritesSurvive,
  deletesStayDeleted,
  noLostUpdates,
  readsAreMonotone,
  readsWereWritten,
} from './reads';
import { availability, outcome } from './service';

export const DEFINITIONS = {
  acknowledgedWritesSurvive,
  deletesStayDeleted,
  noLostUpdates,
  readsAreMonotone,
  readsWereWritten,
  ...locks,
  cacheCoherent,
  availability,
  outcome,
  healthyQuorumServes,
  healthyQuorumStaysFast,
} satisfies Definitions;
