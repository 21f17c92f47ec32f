/** The faults of an episode run. Most are drawn again for each wave of episodes. */

import type { Address } from '../../../host/base/address';
import type { FaultStep, Target } from '../../../scenario/model/fault-plan';
import type { LinkSettings } from '../../../simulation/network/links';
import type { Stream } from '../../../simulation/random';
import type { FaultKinds, FaultTargets, Span } from '../fault-kind';
import { logUniform, oneOf } from '../random-choice';

/** In a larger cluster, several nodes share their link faults, which bounds the number of steps. */
const GROUPS_MAX = 6;
/** The fractions of the message kinds that the links of a wave may affect. */
const SHARES = [0.15, 0.3, 0.5];

/** An episode run needs at least one of these. */
export const LINK_KINDS: FaultKinds = {
  'loss by link': {
    needs: ['loss'],
    timing: 'waves',
    steps: (draw, span, targets) =>
      byLink(draw, span, targets, () => ({ loss: targets.mildDelayTicks === undefined ? 1 : 0.1 })),
  },
  'delay by link': {
    needs: ['delay'],
    timing: 'waves',
    steps: (draw, span, targets) => {
      const most = Math.min(Math.ceil(span.ticks / 3), 5 * (targets.mildDelayTicks ?? Infinity));
      return byLink(draw, span, targets, () => ({
        delay: { distribution: 'constant', ticks: logUniform(draw, Math.ceil(most / 8), most) },
      }));
    },
  },
};

export const EPISODE_KINDS: FaultKinds = {
  ...LINK_KINDS,
  'minority with slow clocks': {
    needs: ['clock'],
    timing: 'waves',
    steps: (_, { id, at, ticks }, targets) => {
      const clock = { nodes: minorityOf(targets) };
      const stepTicks = Math.min(Math.ceil(ticks / 2), targets.shortTicks);
      return [
        { id, at, clock, stepTicks: -stepTicks },
        { id: `${id} ends`, at: at + ticks, clock, stepTicks },
      ];
    },
  },
  // A hybrid clock catches up with every message, so it stays behind only if all of them are late.
  'lagging minority': {
    needs: ['delay'],
    timing: 'waves',
    appliesTo: ({ mildDelayTicks }) => mildDelayTicks === undefined,
    steps: (draw, { id, at, ticks }, targets) => {
      if (draw.below(3) === 0) return [];
      const [from, to] = sidesOf(targets);
      const delay = {
        distribution: 'constant',
        ticks: Math.ceil(ticks / draw.integer(2, 4)),
      } as const;
      return [{ id, at, link: { delay }, from, to, for: ticks }];
    },
  },
  // Spans many waves, so that each side has time to choose its own coordinators.
  'minority partition': {
    needs: ['partition'],
    timing: 'once',
    steps: (draw, { id }, targets) => {
      const { firstTick, firstFaultTick, lastTick } = targets;
      const at = Math.max(firstTick, firstFaultTick);
      const ticks = draw.integer(Math.ceil((lastTick - at) / 2), lastTick - at);
      return [{ id, at, partition: sidesOf(targets), for: ticks }];
    },
  },
  // The disk stalls first, so that the failure interrupts the writes of many episodes.
  'minority power failure': {
    needs: ['power-failure', 'slow-disk'],
    timing: 'waves',
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, targets) => {
      if (draw.below(3) === 0) return [];
      const disk = { nodes: [oneOf(draw, minorityOf(targets))] };
      const slowSyncTicks = draw.integer(Math.ceil(ticks / 8), Math.ceil(ticks / 2));
      const restartAfter = logUniform(draw, 1, Math.ceil(ticks / 8));
      return [
        { id: `${id} slow syncs`, at, disk, slowSyncTicks },
        { id, at: at + slowSyncTicks, crash: disk, unsynced: 'lost', restartAfter },
        { id: `${id} ends`, at: at + slowSyncTicks, disk, slowSyncTicks: 0 },
      ];
    },
  },
};

/** The same nodes get all node faults of a run, because rare bugs need several in one place. */
function minorityOf({ nodes, victim }: FaultTargets): Address[] {
  const count = Math.max(1, Math.floor((nodes.length - 1) / 2));
  return [...nodes, ...nodes].splice(nodes.indexOf(victim), count);
}

function sidesOf(targets: FaultTargets): [majority: Target, minority: Target] {
  const nodes = minorityOf(targets);
  return [{ nodes: targets.nodes.filter((node) => !nodes.includes(node)) }, { nodes }];
}

/** Gives each directed link a fault for its own subset of the store's message kinds. */
export function byLink(
  draw: Stream,
  { id, at, ticks }: Span,
  { nodes, storeMessages }: FaultTargets,
  fault: () => Partial<LinkSettings>,
): FaultStep[] {
  const share = oneOf(draw, SHARES);
  const groups = nodes
    .slice(0, GROUPS_MAX)
    .map((_, group) => ({ nodes: nodes.filter((_, i) => i % GROUPS_MAX === group) }));
  const steps = groups.flatMap((from) =>
    groups.flatMap((to) => {
      const messages = storeMessages.filter(() => draw.between(0, 1) < share);
      if (from === to || messages.length === 0) return [];
      return {
        at,
        link: fault(),
        from,
        to,
        messages,
        for: draw.integer(Math.ceil(ticks / 3), ticks),
      };
    }),
  );
  return steps.map((step, i) => ({ id: i === 0 ? id : `${id}.${i}`, ...step }));
}
