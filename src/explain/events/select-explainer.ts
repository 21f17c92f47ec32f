/** Selects the explainer for each kind of event. */

import { MECHANISMS } from '../../application/simulated-server/audit/mechanisms';
import type { Violation } from '../../application/simulated-server/audit/violation';
import type { AnsweredEvent, MemberEvent, OutcomeEvent, SuspicionEvent } from '../../history/event';
import { asHeartbeat } from '../../membership/protocols';
import type { Scenario } from '../../scenario/model/scenario';
import type { Ancestry } from '../trace/ancestry';
import { ClientOutcomeExplainer } from '../operations/client-outcome';
import { HintExplainer } from '../hints/hint-explainer';
import { MessageLossExplainer } from '../network/message-loss';
import { HeartbeatTimeoutExplainer } from '../membership/heartbeat-timeout';
import { CoordinatorOutcomeExplainer } from '../operations/coordinator-outcome';
import { StoreEventExplainer } from '../operations/store-events';
import { NodeInvariantExplainer } from './node-invariant';
import { RumorExplainer } from '../membership/rumor';
import { SwimSuspicionExplainer } from '../membership/swim-suspicion';
import type { EventAnalysis, Explainer } from '../model/types';
import type { HintTracker } from '../hints/hint-tracker';
import { hasProbes, detectorTraitsOf } from '../membership/detector-traits';

const ROUNDS_MAX = 10_000;
const NOTHING: EventAnalysis = { why: '', parts: [], marks: [], nodes: [] };

/** A no-op explainer, for events that need no explanation beyond their causal chain. */
export const NO_EXPLAINER: Explainer = { on: () => undefined, analyze: () => NOTHING };

/**
 * Returns how many gossip rounds without a new heartbeat it takes to suspect a member, and to
 * remove it.
 */
function roundsOf({ membership }: Scenario['cluster']): { suspect: number; remove: number } {
  const heartbeat = asHeartbeat(membership);
  // Only heartbeat gossip measures its timeouts in rounds.
  if (heartbeat === undefined) return { suspect: 0, remove: 0 };
  const { failTicks, removeTicks, periodTicks } = heartbeat;
  const rounds = (ticks: number) => Math.min(ROUNDS_MAX, Math.ceil(ticks / periodTicks));
  return { suspect: rounds(failTicks), remove: rounds(removeTicks) };
}

/**
 * Returns how many recent gossip rounds to record per node, so that an explanation can look back to
 * the start of a heartbeat timeout.
 */
export function roundsToKeep({ cluster }: Scenario): number {
  return roundsOf(cluster).remove;
}

/**
 * Returns the explainer for the kind of event being explained.
 * @param ancestry the result of the first replay, which found the event
 * @param hintTracker hints for the event's key, if hinted handoff is enabled
 */
export function explainerFor(
  scenario: Scenario,
  ancestry: Ancestry,
  hintTracker: HintTracker | undefined,
): Explainer {
  const event = ancestry.event!;
  switch (event.kind) {
    case 'removed':
    case 'suspected':
      return new RumorExplainer(
        detectorExplainer(scenario, ancestry, event),
        event.node,
        event.member,
      );
    case 'answered':
    case 'completed':
      return outcomeExplainer(scenario, event, hintTracker);
    case 'hinted':
    case 'hintDelivered':
    case 'hintExpired': {
      const hint = hintTracker?.of(event.id);
      return hint === undefined
        ? NO_EXPLAINER
        : new HintExplainer(event, hint, hintTracker!.writeOf(hint));
    }
    case 'invariantViolated': {
      const mechanism = MECHANISMS.find(({ statements }) => event.name in statements);
      // The invariants of a plug-in have no subject.
      const { subject } = ancestry.data as Partial<Violation>;
      return mechanism && subject
        ? new NodeInvariantExplainer(event, mechanism, subject)
        : new StoreEventExplainer(event);
    }
    case 'storeEvent':
    case 'propertyChanged':
      return new StoreEventExplainer(event);
    case 'lost':
    case 'dropped':
      return new MessageLossExplainer(event);
    default:
      return NO_EXPLAINER;
  }
}

/** Returns the explainer for the end of an operation in the built-in store, without consensus. */
export function outcomeExplainer(
  scenario: Scenario,
  event: AnsweredEvent | OutcomeEvent,
  hintTracker: HintTracker | undefined,
): Explainer {
  return event.kind === 'answered'
    ? new ClientOutcomeExplainer(scenario, event, hintTracker)
    : new CoordinatorOutcomeExplainer(scenario, event, hintTracker);
}

/** Returns the explainer for a suspicion or removal under the scenario's membership protocol. */
function detectorExplainer(
  scenario: Scenario,
  ancestry: Ancestry,
  event: SuspicionEvent | MemberEvent,
): Explainer {
  const { cluster } = scenario;
  const traits = detectorTraitsOf(scenario);
  if (hasProbes(cluster.membership)) return new SwimSuspicionExplainer(event, traits);
  if (traits.usesDirectHeartbeats) return new HeartbeatTimeoutExplainer(event, 0, traits);
  if (asHeartbeat(cluster.membership) === undefined) return NO_EXPLAINER;
  const { suspect, remove } = roundsOf(cluster);
  const rounds = event.kind === 'removed' ? remove : suspect;
  return new HeartbeatTimeoutExplainer(event, ancestry.roundBefore(rounds), traits);
}
