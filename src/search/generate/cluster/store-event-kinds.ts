/**
 * Generated faults that hit the node on which a plug-in has just recorded an event, such as a
 * newly elected leader. They repeat, because many bugs need several interrupted steps in a row.
 */

import type { Action, FaultStep, Target } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import type { FaultKind, FaultKinds, FaultTargets, Span } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

const TIMES_MAX = 30;

const hasEvents = ({ pluginEvents }: FaultTargets) => pluginEvents.length > 0;
const AFTER_EVENT = { timing: 'once', appliesTo: hasEvents } satisfies Partial<FaultKind>;

export const STORE_EVENT_KINDS: FaultKinds = {
  'crash after a store event': {
    ...AFTER_EVENT,
    needs: ['restart'],
    steps: (draw, span, targets) =>
      triggered(draw, span, targets, (crash, restartAfter) => ({ crash, restartAfter })),
  },
  'partition after a store event': {
    ...AFTER_EVENT,
    needs: ['partition'],
    appliesTo: (targets) => hasEvents(targets) && targets.nodes.length > 1,
    steps: (draw, span, targets) =>
      triggered(draw, span, targets, (node, ticks) => ({
        partition: [node, { nodes: targets.nodes }],
        for: ticks,
      })),
  },
  'pause after a store event': {
    ...AFTER_EVENT,
    needs: ['pause'],
    steps: (draw, span, targets) =>
      triggered(draw, span, targets, (pause, ticks) => ({ pause, for: ticks })),
  },
  // Syncs are slow on some nodes, so that the failure finds unsynced writes there.
  'power failure after a store event': {
    ...AFTER_EVENT,
    needs: ['power-failure', 'slow-disk'],
    appliesTo: (targets) => hasEvents(targets) && targets.hasLog,
    steps: (draw, span, targets) => {
      const { id, since, at, ticks } = span;
      const { nodes, shortTicks } = targets;
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      const disk = { nodes: someOf(draw, nodes, draw.integer(1, nodes.length)) };
      const slowSyncTicks = logUniform(draw, 1, Math.ceil(shortTicks / 8));
      return [
        ...triggered(draw, span, targets, (node, restartAfter) => ({
          crash: oneOf(draw, [node, { nodes }]),
          unsynced,
          restartAfter,
        })),
        { id: `${id} slow syncs`, at: since, disk, slowSyncTicks },
        { id: `${id} ends`, at: at + ticks, disk, slowSyncTicks: 0 },
      ];
    },
  },
};

/** Applies an action after each occurrence of one store event, until the span is about to end. */
function triggered(
  draw: Stream,
  { id, since, at, ticks }: Span,
  { pluginEvents, shortTicks }: FaultTargets,
  actionOn: (node: Target, ticks: number) => Action,
): FaultStep[] {
  const kind = oneOf(draw, pluginEvents);
  const limit = Math.min(shortTicks, Math.floor((at + ticks - since) / 3));
  const after = draw.below(2) === 0 ? 1 : logUniform(draw, 1, Math.ceil(limit / 4));
  const length = logUniform(draw, 1, limit);
  const window = { first: since, last: at + ticks - after - length };
  const action = actionOn({ nodeOf: kind }, length);
  return [{ id, when: { kind }, ...window, after, times: TIMES_MAX, ...action }];
}
