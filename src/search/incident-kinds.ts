/** The operational incidents that a search generates under the production preset. */

import type { FaultStep, Target } from '../scenario/fault-plan';
import { type FaultKind, some, type Span } from './fault-kinds';
import { oneOf } from './scales';

/** An early backup misses the most writes and deletes. */
const LATEST_BACKUP_TICK = 3000;

export const INCIDENT_KINDS: Readonly<Record<string, FaultKind>> = {
  'first node loses its disk': {
    isFor: ({ incidents, losers, nodes }) => incidents !== undefined && losers.includes(nodes[0]!),
    steps: (_, { id, at, ticks }, { nodes }) => [
      { id, at, crash: { nodes: nodes.slice(0, 1) }, wipe: true, restartAfter: ticks },
    ],
  },
  'old copy': {
    isFor: ({ incidents, losers }) => incidents === 'restores' && losers.length > 0,
    steps: (draw, span, { losers }) => {
      const node = { nodes: [oneOf(draw, losers)] };
      return [
        ...backup(span, node),
        { id: span.id, at: span.at + span.ticks, restore: node, ifOutdated: true },
      ];
    },
  },
  clone: {
    isFor: ({ incidents, losers }) => incidents !== undefined && losers.length > 0,
    steps: (draw, span, { losers }) => {
      const node = { nodes: [oneOf(draw, losers)] };
      return [
        ...backup(span, node),
        { id: span.id, at: span.at + span.ticks, clone: node, ifOutdated: true },
      ];
    },
  },
  'addresses change': {
    harm: 'apart',
    isFor: ({ incidents }) => incidents === 'addresses',
    steps: (draw, { id, at }, { nodes }) => [
      { id, at, changeAddress: draw.below(2) === 0 ? { nodes } : some(draw, nodes) },
    ],
  },
};

/** The documented procedure: stop the node, copy its directory, start it again. */
function backup({ id, at: begin }: Span, node: Target): FaultStep[] {
  const at = Math.min(begin, LATEST_BACKUP_TICK);
  return [
    { id: `${id} stop`, at, crash: node, restartAfter: 1 },
    { id: `${id} backup`, at, backup: node },
  ];
}
