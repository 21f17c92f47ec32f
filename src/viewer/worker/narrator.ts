/** Writes the caption of an event: what happened, and why if the run's events show it. */

import { formatDuration, formatTime } from '../../common/time-format';
import type { MemberEvent, SimulationEvent, SuspicionEvent } from '../../history/event';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import type { BuiltInMembershipOptions } from '../../membership/protocols';
import { listOf } from '../data/describe-partition';
import { Conditions } from './conditions';
import { KeyMoves } from './key-moves';
import type { MemberTimers } from './member-timers';
import { MessageCaptions } from './message-caption';
import { OperationCaptions } from './operation-caption';
import { plainWords } from './plain-words';
import type { Narration, NarrationRequest } from './protocol';

export class Narrator {
  private moves: KeyMoves | undefined;
  private readonly conditions: Conditions;
  private readonly operations: OperationCaptions;
  private readonly messages: MessageCaptions;

  /** @param timers undefined for a recording */
  constructor(
    private readonly history: History,
    private readonly run: RunRecord,
    timers: MemberTimers | undefined,
  ) {
    this.conditions = new Conditions(history, run);
    this.operations = new OperationCaptions(history, run.scenario.cluster, this.conditions);
    this.messages = new MessageCaptions(history, run.scenario, timers);
  }

  tell({ narrate, until = narrate }: NarrationRequest): Narration {
    const { what, why } = this.captionOf(this.history.at(narrate)!, until);
    return { event: narrate, what, why: why.join(' ') };
  }

  private captionOf(event: SimulationEvent, until: number): { what: string; why: string[] } {
    if (event.kind === 'sent') return this.messages.describe(event, this.history.at(until));
    if (event.kind === 'asked' || event.kind === 'invoked')
      return this.operations.inFlight(event, until);
    const members = this.membersOf(event);
    const time = formatTime(event.time, this.run.scenario.tickMicros);
    const what = `At ${time}, ${plainWords(event, this.run, listOf(members))}.`;
    return { what, why: this.causeOf(event, members) };
  }

  /** Returns the members of an event, and of the like events that its handler has logged before. */
  private membersOf({ id, kind, cause, node }: SimulationEvent): string[] {
    const members = [];
    for (let i = id - 1; cause > 0 && this.history.at(i)?.cause === cause; i--) {
      const each = this.history.at(i)!;
      if (each.kind === kind && 'member' in each && each.member !== node)
        members.unshift(each.member);
    }
    return members;
  }

  private causeOf(event: SimulationEvent, members: readonly string[]): string[] {
    const trigger = this.history.at(event.cause - 1);
    const informant = trigger?.kind === 'delivered' ? trigger.from : undefined;
    switch (event.kind) {
      case 'copied':
      case 'handedOff':
        return [(this.moves ??= new KeyMoves(this.history, this.run)).explain(event.id - 1)];
      case 'answered':
      case 'completed':
        return this.operations.explain(event);
      case 'suspected':
      case 'removed':
        return [
          ...this.describeTimeout(event, listOf(members), informant),
          ...this.conditions.describe(members, event),
        ];
      case 'aliveAgain':
      case 'joined':
      case 'returned':
      case 'left':
        return informant === undefined ? [] : [`The news came in a message from ${informant}.`];
      default:
        return [];
    }
  }

  private describeTimeout(
    { kind, node }: MemberEvent | SuspicionEvent,
    members: string,
    informant: string | undefined,
  ): string[] {
    const { cluster, tickMicros } = this.run.scenario;
    const options = cluster.membership as BuiltInMembershipOptions;
    const isRemoval = kind === 'removed';
    switch (options.protocol) {
      case 'heartbeat': {
        const limit = formatDuration(
          isRemoval ? options.removeTicks : options.failTicks,
          tickMicros,
        );
        return [`No new heartbeat of ${members} had reached ${node} within the limit of ${limit}.`];
      }
      case 'phi':
        return [`No heartbeat of ${members} had reached ${node} for unusually long.`];
      case 'swim':
      case 'lifeguard':
        if (informant !== undefined) return [`The news came in a message from ${informant}.`];
        return isRemoval
          ? [`${node} had not heard in time that ${members} denied the suspicion.`]
          : [`${members} did not answer ${node}'s probe in time.`];
      default:
        return [];
    }
  }
}
