/** Finds what becomes of a message, and what its receiver will do with it. */

import type { EventOf, SentEvent, SimulationEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import { nodeName, parseAddress } from '../../../host/base/address';
import { protocolOf } from '../../../membership/protocols';
import type { Scenario } from '../../../scenario/model/scenario';
import { hasUserCode } from '../../../scenario/model/under-test';
import type { MemberTimers } from '../member-timers';
import type { Claim, Effect } from './claim';
import type { Conditions } from './conditions';
import { nameOperation } from './plain-words';

/** The number of events after an arrival that are searched for its effects. */
const EFFECT_EVENTS_MAX = 500;

export class MessageCaptions {
  /** @param timers undefined for a recording */
  constructor(
    private readonly history: History,
    private readonly scenario: Scenario,
    private readonly conditions: Conditions,
    private readonly timers: MemberTimers | undefined,
  ) {}

  /** @param end the event that delivers, loses or drops the message, if the run has one */
  describe(sent: SentEvent, end: SimulationEvent | undefined): Claim[] {
    return [{ kind: 'message', sent }, { kind: 'contents', sent }, this.fateOf(sent, end)];
  }

  private fateOf({ to, type, message }: SentEvent, end: SimulationEvent | undefined): Claim {
    if (end?.kind === 'lost') return { kind: 'lost' };
    if (end?.kind === 'dropped')
      return {
        kind: 'dropped',
        to,
        reason: end.reason,
        state: this.conditions.stateOf(to, end.id),
      };
    if (end?.kind !== 'delivered') return { kind: 'undelivered' };
    const { cluster } = this.scenario;
    const isMembership =
      !hasUserCode(this.scenario) && protocolOf(cluster.membership).messages.has(type);
    const changes = isMembership ? this.tableChanges(end) : undefined;
    const effects = [...(changes ?? []), ...this.effectsOf(end, message?.['key'])];
    return { kind: 'arrives', to, time: end.time, effects, isTableKnown: changes !== undefined };
  }

  /** Returns the changes that no event reports, or undefined if the table is not known. */
  private tableChanges({ id, node }: EventOf<'delivered'>): Effect[] | undefined {
    const receiver = parseAddress(node)!;
    const before = this.timers?.at(id - 1, receiver)?.rows;
    const after = this.timers?.at(id, receiver)?.rows;
    if (before === undefined || after === undefined) return undefined;
    const known = new Map(before.map((row) => [row.member, row]));
    return after.flatMap((row) => {
      const old = known.get(row.member);
      if (old === undefined) return [];
      const object = nodeName(row.member);
      const isRemoved = row.state === 'removed';
      const effects = (['heartbeat', 'incarnation'] as const).flatMap((field): Effect[] => {
        if (row[field] === old[field] || (isRemoved && field === 'heartbeat')) return [];
        return [{ kind: field, object, change: [old[field]!, row[field]!] }];
      });
      const isAnswered = old.state === 'alive' && old.timers !== undefined && !row.timers;
      return isAnswered && !isRemoved ? [...effects, { kind: 'probed' as const, object }] : effects;
    });
  }

  private effectsOf({ id, from }: EventOf<'delivered'>, key: unknown): Effect[] {
    const handlers = new Set([id]);
    const effects: Effect[] = [];
    for (let i = id; i < Math.min(id + EFFECT_EVENTS_MAX, this.history.length); i++) {
      const event = this.history.at(i)!;
      if (!handlers.has(event.cause)) continue;
      // One disk write may store the keys of several messages.
      if (key !== undefined && 'key' in event && event.key !== key) continue;
      if (event.kind === 'stored') handlers.add(event.id);
      const effect = effectOf(event, from);
      if (effect !== undefined) effects.push(effect);
    }
    return effects;
  }
}

/** Returns undefined for an internal event. */
function effectOf(event: SimulationEvent, sender: string): Effect | undefined {
  switch (event.kind) {
    case 'joined':
    case 'suspected':
    case 'aliveAgain':
    case 'removed':
      return { kind: event.kind, object: event.member };
    case 'left':
      return { kind: 'removed', object: event.member };
    case 'served':
      if (event.operation === 'read') return { kind: 'read', object: event.key };
      return { kind: event.outcome === 'ok' ? 'applied' : 'refused', object: nameOperation(event) };
    case 'copied':
    case 'handedOff':
      return { kind: event.kind, object: event.key };
    case 'answered':
    case 'completed':
      return { kind: 'finished', object: nameOperation(event) };
    case 'sent':
      return { kind: event.to === sender ? 'replied' : 'sent', object: event.to };
    default:
      return undefined;
  }
}
