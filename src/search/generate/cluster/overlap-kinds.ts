/**
 * The faults of an overlap run. Some start background work in each wave. The others interrupt it, and
 * draw on the messages and events that the run has had so far, so new protocol steps need no entry here.
 */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import { BASIC_KINDS } from './basic-kinds';
import { type FaultKind, type FaultKinds, type FaultTargets, type Span } from '../fault-kind';
import { MEMBERSHIP_KINDS } from './membership-kinds';
import { logUniform, oneOf, someOf } from '../random-choice';
import { RING_KINDS } from './ring-kinds';

const SKEWED_MAX = 3;
const SKEW_TIMEOUTS_MAX = 12;
const STALLS_MAX = 8;
const CRASH_POINTS_MAX = 4;

/** An overlap run needs at least one of these. */
export const STALL_KINDS: FaultKinds = {
  'loss of observed messages': stalls('loss', { loss: 1 }),
  'hold of observed messages': stalls('delay', { hold: true }),
};

export const OVERLAP_KINDS: FaultKinds = {
  'ring member removal': inSomeWaves(RING_KINDS['ring member removal']!, 1),
  'late join': MEMBERSHIP_KINDS['late join']!,
  'lost disk': inSomeWaves(BASIC_KINDS['lost disk']!, 6),
  'full disk': inSomeWaves(BASIC_KINDS['full disk']!, 6),
  // A value expires later on a slow clock, so the replicas disagree although no message is lost.
  'skewed clocks': {
    needs: ['clock'],
    faultClass: 'largeSkew',
    timing: 'once',
    steps: (draw, { id }, { nodes, firstTick, lastTick, shortTicks }) =>
      someOf(draw, nodes, SKEWED_MAX).flatMap((node, i) => {
        const clock = { nodes: [node] };
        const stepTicks = draw.integer(1, SKEW_TIMEOUTS_MAX * shortTicks);
        return [
          { id: partId(id, i), at: firstTick, clock, stepTicks: -stepTicks },
          { id: `${partId(id, i)} ends`, at: lastTick, clock, stepTicks },
        ];
      }),
  },
  ...STALL_KINDS,
  'crash at an observed step': {
    needs: ['restart', 'power-failure'],
    timing: 'waves',
    observes: true,
    appliesTo: ({ hasLog }) => hasLog,
    steps: several(CRASH_POINTS_MAX, crashPoint),
  },
};

/** Gives one wave in `waves` a fault of this kind, which takes half of that wave. */
function inSomeWaves(kind: FaultKind, waves: number): FaultKind {
  return {
    ...kind,
    timing: 'waves',
    steps: (draw, span, targets) => {
      const ticks = Math.floor(span.ticks / 2);
      const half = { ...span, at: span.at + draw.below(ticks), ticks };
      return draw.below(waves) === 0 ? kind.steps(draw, half, targets) : [];
    },
  };
}

function partId(id: string, i: number): string {
  return i === 0 ? id : `${id}.${i}`;
}

function several(
  most: number,
  step: (draw: Stream, span: Span, targets: FaultTargets) => FaultStep,
): FaultKind['steps'] {
  return (draw, span, targets) =>
    Array.from({ length: draw.integer(1, most) }, (_, i) =>
      step(draw, { ...span, id: partId(span.id, i) }, targets),
    );
}

/** The more links a stall has, the fewer kinds of message it stops, so that other work continues. */
function stalls(need: 'loss' | 'delay', link: { loss: 1 } | { hold: true }): FaultKind {
  return {
    needs: [need],
    isSevere: true,
    timing: 'waves',
    observes: true,
    steps: several(STALLS_MAX, (draw, { id, at, ticks }, { nodes, observed, lastTick }) => {
      const [from, to] = someOf(draw, nodes, 2).map((node) => ({ nodes: [node] }));
      const { share, ...links } = oneOf(draw, [
        { share: 0 },
        { share: 0.1, from: from! },
        { share: 0.2, to: to! },
        { share: 0.3, to: to! },
        { share: 0.9, from: from!, to: to! },
      ]);
      const all = observed!.messages;
      const messages = someOf(draw, all, Math.max(1, Math.floor(share * all.length)));
      const start = at + draw.below(ticks);
      const length = Math.min(draw.integer(Math.ceil(ticks / 4), ticks), lastTick - start);
      return { id, at: start, link, ...links, messages, for: length };
    }),
  };
}

/** Every kind of step is equally likely, however rarely it occurs. */
function crashPoint(draw: Stream, { id, at, ticks }: Span, targets: FaultTargets): FaultStep {
  const { nodes, observed, roundTripTicks } = targets;
  const node = oneOf(draw, nodes);
  const when = oneOf(draw, [
    ...observed!.events.map((kind) => ({ kind, node })),
    ...observed!.messages.map((message) => ({ kind: 'sent', node, messages: [message] })),
  ]);
  const after = logUniform(draw, 1, roundTripTicks);
  const restartAfter = logUniform(draw, 1, Math.floor(ticks / 4));
  const trigger = { when, first: at, last: at + ticks - after - restartAfter, after, times: 1 };
  const power = oneOf(draw, [{}, { unsynced: 'lost' }, { unsynced: 'torn' }] as const);
  return { id, ...trigger, crash: { nodes: [node] }, ...power, restartAfter };
}
