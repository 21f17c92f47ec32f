/**
 * Generates operational incidents, such as backup restores and address changes, for searches under
 * the production preset.
 */

import type { FaultStep, Target } from '../../../scenario/model/fault-plan';
import { type FaultKinds, someNodes, type Span } from '../fault-kind';
import { oneOf } from '../random-choice';

/**
 * The latest tick at which a generated backup is taken. Backups are taken early so that restoring
 * one rolls back as many writes and deletes as possible.
 */
const LATEST_BACKUP_TICK = 3000;

export const INCIDENT_KINDS: FaultKinds = {
  'lost disk on the first node': {
    needs: ['disk-loss'],
    appliesTo: ({ isProduction, wipeable, nodes }) => isProduction && wipeable.includes(nodes[0]!),
    steps: (_, { id, at, ticks }, { nodes }) => [
      { id, at, crash: { nodes: nodes.slice(0, 1) }, wipe: true, restartAfter: ticks },
    ],
  },
  'backup restore': {
    needs: ['disk-loss'],
    appliesTo: ({ isProduction, wipeable }) => isProduction && wipeable.length > 0,
    steps: (draw, span, { wipeable }) => {
      const node = { nodes: [oneOf(draw, wipeable)] };
      return [
        ...backup(span, node),
        { id: span.id, at: span.at + span.ticks, restore: node, ifOutdated: true },
      ];
    },
  },
  clone: {
    needs: ['disk-loss'],
    appliesTo: ({ isProduction, wipeable }) => isProduction && wipeable.length > 0,
    steps: (draw, span, { wipeable }) => {
      const node = { nodes: [oneOf(draw, wipeable)] };
      return [
        ...backup(span, node),
        { id: span.id, at: span.at + span.ticks, clone: node, ifOutdated: true },
      ];
    },
  },
  'address change': {
    needs: ['restart'],
    // A node that is restored at a new address stops and waits for an operator.
    conflicts: () => ['backup restore'],
    appliesTo: ({ isProduction }) => isProduction,
    steps: (draw, { id, at }, { nodes }) => [
      { id, at, changeAddress: draw.below(2) === 0 ? { nodes } : someNodes(draw, nodes) },
    ],
  },
};

/**
 * Returns the steps of the documented backup procedure: stop the node, copy its data directory, and
 * start it again.
 */
function backup({ id, at: begin }: Span, node: Target): FaultStep[] {
  const at = Math.min(begin, LATEST_BACKUP_TICK);
  return [
    { id: `${id} stop`, at, crash: node, restartAfter: 1 },
    { id: `${id} backup`, at, backup: node },
  ];
}
