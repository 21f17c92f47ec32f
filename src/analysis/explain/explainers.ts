/** Selects the explainer for each kind of event. */

import { asHeartbeat } from '../../node/membership/protocols';
import type { Scenario } from '../../scenario/scenario';
import type { Ancestry } from './ancestry';
import { AwaitedAnswer } from './awaited-answer';
import { AwaitedDelivery } from './awaited-delivery';
import { AwaitedMessage } from './awaited-message';
import { AwaitedNews } from './awaited-news';
import { AwaitedReplies } from './awaited-replies';
import { AwaitedRefutation } from './awaited-refutation';
import type { Awaited, Explainer } from './explained';
import type { KeptHints } from './kept-hints';
import { hasProbes, newsWordsOf } from './news-words';

const ROUNDS_MAX = 10_000;
const NOTHING: Awaited = { why: '', parts: [], marks: [], nodes: [] };

/** Used for events whose causal chain is the whole explanation. */
export const NO_EXPLAINER: Explainer = { on: () => undefined, awaited: () => NOTHING };

/** Returns the number of silent gossip rounds after which a member is suspected and removed. */
function roundsOf({ membership }: Scenario['cluster']): { suspect: number; remove: number } {
  const heartbeat = asHeartbeat(membership);
  // Only heartbeat gossip measures its timeouts in rounds.
  if (heartbeat === undefined) return { suspect: 0, remove: 0 };
  const { failTicks, removeTicks, periodTicks } = heartbeat;
  const rounds = (ticks: number) => Math.min(ROUNDS_MAX, Math.ceil(ticks / periodTicks));
  return { suspect: rounds(failTicks), remove: rounds(removeTicks) };
}

/** Returns how many gossip rounds per node the first pass must retain. */
export function roundsToKeep({ cluster }: Scenario): number {
  return roundsOf(cluster).remove;
}

/**
 * @param ancestry the result of a first pass that found the event
 * @param kept hints for the event's key, if hinted handoff is enabled
 */
export function explainerFor(
  scenario: Scenario,
  ancestry: Ancestry,
  kept: KeptHints | undefined,
): Explainer {
  const { cluster } = scenario;
  const event = ancestry.event!;
  switch (event.kind) {
    case 'removed':
    case 'suspected': {
      const { membership } = cluster;
      const words = newsWordsOf(scenario);
      if (hasProbes(membership)) return new AwaitedRefutation(event, words);
      if (words.isFirstHand) return new AwaitedNews(event, 0, words);
      if (asHeartbeat(membership) === undefined) return NO_EXPLAINER;
      const { suspect, remove } = roundsOf(cluster);
      const rounds = event.kind === 'removed' ? remove : suspect;
      return new AwaitedNews(event, ancestry.roundBefore(rounds), words);
    }
    case 'answered':
      return new AwaitedAnswer(event, kept);
    case 'completed':
      return new AwaitedReplies(event, kept);
    case 'hinted':
    case 'hintDelivered':
    case 'hintExpired': {
      const hint = kept?.of(event.id);
      return hint === undefined
        ? NO_EXPLAINER
        : new AwaitedDelivery(event, hint, kept!.writeOf(hint));
    }
    case 'lost':
    case 'dropped':
      return new AwaitedMessage(event);
    default:
      return NO_EXPLAINER;
  }
}
