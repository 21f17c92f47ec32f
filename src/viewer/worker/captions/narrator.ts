/** Composes the caption of an event: what happened, and why if the run's events show it. */

import type { MemberEvent, SimulationEvent, SuspicionEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import type { RunRecord } from '../../../history/run';
import type { BuiltInMembershipOptions } from '../../../membership/protocols';
import type { MemberTimers } from '../member-timers';
import type { Narration, NarrationRequest } from '../protocol';
import type { Claim, Happening } from './claim';
import { Conditions } from './conditions';
import { happeningOf } from './happening';
import { KeyMoves } from './key-moves';
import { MessageCaptions } from './message-caption';
import { OperationCaptions } from './operation-caption';
import { Partitions } from './partitions';
import { RingHistory } from './ring-history';
import { sentenceOf } from './sentences';
import { StalledJoins } from './stalled-joins';

export class Narrator {
  private readonly partitions: Partitions;
  private readonly conditions: Conditions;
  private readonly joins: StalledJoins;
  private readonly moves: KeyMoves;
  private readonly operations: OperationCaptions;
  private readonly messages: MessageCaptions;

  /** @param timers undefined for a recording */
  constructor(
    private readonly history: History,
    private readonly run: RunRecord,
    timers: MemberTimers | undefined,
  ) {
    const { scenario } = run;
    const rings = new RingHistory(history, scenario.cluster);
    this.partitions = new Partitions(history, run);
    this.conditions = new Conditions(history, this.partitions);
    this.joins = new StalledJoins(history, run, this.conditions, rings);
    this.moves = new KeyMoves(history, rings);
    this.operations = new OperationCaptions(history, scenario, this.conditions, rings);
    this.messages = new MessageCaptions(history, scenario, this.conditions, timers);
  }

  tell(request: NarrationRequest): Narration {
    const [what, ...why] = this.claimsOf(request).map((claim) => sentenceOf(claim, this.run));
    // Two problems may have the same cause, which is said once.
    return {
      event: request.narrate,
      what: what!,
      why: [...new Set(why)].filter(Boolean).join(' '),
    };
  }

  /** The first claim says what happened, and the others say why. */
  claimsOf({ narrate, until = narrate }: NarrationRequest): Claim[] {
    const event = this.history.at(narrate)!;
    if (event.kind === 'sent') return this.messages.describe(event, this.history.at(until));
    if (event.kind === 'asked' || event.kind === 'invoked')
      return this.operations.inFlight(event, until);
    const happening = happeningOf(this.history, event);
    const partition = event.kind === 'changed' ? this.partitions.describe(event) : undefined;
    return [
      ...(partition ?? [{ kind: 'happened', ...happening }, ...this.causeOf(happening)]),
      ...this.joins.at(event),
    ];
  }

  private causeOf({ event, members }: Happening): Claim[] {
    switch (event.kind) {
      case 'copied':
      case 'handedOff':
        return this.moves.explain(event);
      case 'answered':
      case 'completed':
        return this.operations.explain(event);
      case 'crashed':
        return this.operations.abandonedBy(event);
      case 'suspected':
      case 'removed':
        return this.explainTimeout(event, members);
      case 'returned':
        return this.explainIncarnations(event, members);
      case 'aliveAgain':
      case 'joined':
      case 'left':
        return this.informantOf(event);
      default:
        return [];
    }
  }

  private informantOf({ cause }: SimulationEvent): Claim[] {
    const trigger = this.history.at(cause - 1);
    return trigger?.kind === 'delivered' ? [{ kind: 'informant', node: trigger.from }] : [];
  }

  private explainTimeout(event: MemberEvent | SuspicionEvent, members: readonly string[]): Claim[] {
    const { id, time, node } = event;
    const options = this.run.scenario.cluster.membership as BuiltInMembershipOptions;
    const isRemoval = event.kind === 'removed';
    const conditions = (since?: number) => this.conditions.describe(members, { id, node, since });
    switch (options.protocol) {
      case 'heartbeat': {
        // A join request makes a node check its table, and count the current period as a whole one.
        const isEarly = this.informantOf(event).length > 0;
        const ticks = isEarly ? options.periodTicks : 0;
        const limit = (isRemoval ? options.removeTicks : options.failTicks) - ticks;
        return [
          { kind: 'silence', node, members, limit, isEarly },
          ...(isEarly ? [{ kind: 'earlyCheck' as const, node, ticks }] : []),
          ...conditions(time - limit),
        ];
      }
      case 'phi':
        return [{ kind: 'silence', node, members, limit: undefined }, ...conditions()];
      case 'swim':
      case 'lifeguard': {
        const own: Claim = { kind: isRemoval ? 'notRefuted' : 'probeFailed', node, members };
        return [this.informantOf(event)[0] ?? own, ...conditions()];
      }
      default:
        return conditions();
    }
  }

  /** The observer never removed these members, so the cause lies with them or with other nodes. */
  private explainIncarnations(event: MemberEvent, members: readonly string[]): Claim[] {
    const { history } = this;
    const earlier = <K extends 'returned' | 'removed' | 'started'>(kind: K, filter: object) =>
      history.where({ kind, ...filter }).filter(({ id }) => id <= event.id);
    const removed = members.filter((member) => {
      const { incarnation } = earlier('returned', { member, node: event.node }).at(-1)!;
      return earlier('removed', { member }).some((each) => each.incarnation === incarnation - 1);
    });
    const restarted = members.filter(
      (node) => !removed.includes(node) && earlier('started', { node }).length > 1,
    );
    const claims: Claim<'restarted' | 'removedElsewhere'>[] = [
      { kind: 'restarted', members: restarted },
      { kind: 'removedElsewhere', members: removed },
    ];
    return claims.filter((claim) => claim.members.length > 0);
  }
}
