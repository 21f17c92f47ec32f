/** Says what a message is for, what it carries, and what its receiver will do with it. */

import { joinWithAnd } from '../../common/join-with-and';
import { quoteValue } from '../../common/quote-value';
import { formatTime } from '../../common/time-format';
import { formatMessage } from '../../explain/format/message-fields';
import type { EventOf, SentEvent, SimulationEvent } from '../../history/event';
import type { History } from '../../history/history';
import { nodeName, parseAddress } from '../../host/base/address';
import type { StoredRecord } from '../../host/stored-record';
import type { Scenario } from '../../scenario/model/scenario';
import { hasUserCode } from '../../scenario/model/under-test';
import { listOf } from '../data/describe-partition';
import type { MemberRow, MemberTimers } from './member-timers';
import { classOfMessage, type MessageClass } from './message-classes';
import { describeRequest } from './operation-caption';
import { nameOperation } from './plain-words';

/** The fields of the built-in messages, as events give them. Each message has only a few. */
interface Fields {
  readonly rows?: readonly { member: string; heartbeat: number }[];
  readonly updates?: readonly { member: string; state: string; incarnation: number }[];
  readonly entries?: readonly { key: string }[];
  readonly keys?: readonly string[];
  readonly found?: readonly StoredRecord[];
  readonly record?: StoredRecord;
  readonly target: string;
  readonly operation: string;
  readonly key: string;
  readonly value: string;
}

/** The words that follow the sender's name. */
const PURPOSES: Readonly<Record<string, (to: string, fields: Fields) => string>> = {
  gossip: (to) => `gossips to ${to}`,
  news: (to) => `gossips to ${to}`,
  beat: (to) => `sends ${to} its heartbeat`,
  joinRequest: (to) => `asks ${to} to let it join`,
  joinReply: (to) => `sends ${to} its table`,
  pushPull: (to) => `sends ${to} its table`,
  pushPullReply: (to) => `sends ${to} its table`,
  removalNotice: (to) => `tells ${to} that it has removed ${to}`,
  leaving: (to) => `says goodbye to ${to}`,
  ping: (to) => `asks ${to} whether it is alive`,
  pingRequest: (to, { target }) => `asks ${to} to probe ${target}`,
  ack: (to) => `tells ${to} that its probe was answered`,
  nack: (to) => `tells ${to} that its probe got no answer`,
  operation: (to, fields) => `asks ${to} ${describeRequest(fields)}`,
  replicaRequest: (to, fields) => `asks ${to} ${describeRequest(fields)}`,
  replicaReply: (to) => `answers ${to}`,
  answer: (to) => `answers ${to}`,
  offer: (to) => `offers keys to ${to}`,
  want: (to) => `asks ${to} for copies`,
  copy: (to, { key }) => `sends ${to} a copy of ${quoteValue(key)}`,
  held: (to) => `tells ${to} which keys it has stored`,
};
const NOUNS: Readonly<Record<MessageClass, string>> = {
  membership: 'a message about the cluster',
  requests: 'a message about a request',
  repair: 'a message to repair copies',
  other: 'a message',
};
/** The number of events after an arrival that are searched for its effects. */
const EFFECT_EVENTS_MAX = 500;

export class MessageCaptions {
  /** @param timers undefined for a recording */
  constructor(
    private readonly history: History,
    private readonly scenario: Scenario,
    private readonly timers: MemberTimers | undefined,
  ) {}

  /** @param end the event that delivers, loses or drops the message, if the run has one */
  describe(sent: SentEvent, end: SimulationEvent | undefined): { what: string; why: string[] } {
    const { node, to, type, message = {} } = sent;
    const fields = message as unknown as Fields;
    const receiver = to === node ? 'itself' : to;
    // A plug-in's message may have the name of a built-in one, and only its author knows its purpose.
    const isBuiltIn = !hasUserCode(this.scenario);
    const purpose = isBuiltIn ? PURPOSES[type] : undefined;
    const noun = isBuiltIn ? NOUNS[classOfMessage(type, this.scenario)] : NOUNS.other;
    const contents = isBuiltIn
      ? purpose
        ? describeContents(fields)
        : ''
      : formatMessage(type, message);
    return {
      what: `${node} ${purpose?.(receiver, fields) ?? `sends ${receiver} ${noun}`}.`,
      why: [...(contents === '' ? [] : [`It carries ${contents}.`]), this.describeFate(sent, end)],
    };
  }

  private describeFate({ to, type, message }: SentEvent, end: SimulationEvent | undefined): string {
    if (end?.kind === 'lost') return 'The network loses it.';
    if (end?.kind === 'dropped') {
      const reasons: Record<string, string> = {
        cut: 'the link is cut',
        'nobody there': `${to} is down`,
      };
      return `It is dropped: ${reasons[end.reason] ?? end.reason}.`;
    }
    if (end?.kind !== 'delivered') return 'It does not arrive before the run ends.';
    const time = formatTime(end.time, this.scenario.tickMicros);
    const isMembership = type in PURPOSES && classOfMessage(type, this.scenario) === 'membership';
    const changes = isMembership ? this.tableChanges(end) : undefined;
    const effects = [...(changes ?? []), ...this.effectsOf(end, message?.['key'])];
    if (effects.length > 0) return `At ${time}, ${to} will ${joinWithAnd(effects)}.`;
    return `It will arrive at ${time}${changes ? `, and change nothing in ${to}'s table` : ''}.`;
  }

  /** Returns the changes that no event reports, or undefined if the table is not known. */
  private tableChanges({ id, node }: EventOf<'delivered'>): string[] | undefined {
    const receiver = parseAddress(node)!;
    const [before, after] = [id - 1, id].map((events) => this.timers?.at(events, receiver)?.rows);
    if (before === undefined || after === undefined) return undefined;
    const known = new Map(before.map((row) => [row.member, row]));
    const change = (
      words: string,
      describe: (old: MemberRow, row: MemberRow) => string | false,
    ) => {
      const items = after.flatMap((row) => {
        const old = known.get(row.member);
        return old === undefined || row.state === 'removed' ? [] : describe(old, row) || [];
      });
      return items.length === 0 ? [] : words.replace('#', listOf(items));
    };
    const rise = (field: 'heartbeat' | 'incarnation') => (old: MemberRow, row: MemberRow) =>
      row[field] !== old[field] &&
      `${nodeName(row.member)} (${field} ${old[field]!} → ${row[field]!})`;
    const isAnswered = (old: MemberRow, { member, timers }: MemberRow) =>
      old.state === 'alive' && old.timers !== undefined && timers === undefined && nodeName(member);
    return [
      change('reset its timers for #', rise('heartbeat')),
      change('update its entry for #', rise('incarnation')),
      change('stop its timers for #', isAnswered),
    ].flat();
  }

  private effectsOf({ id, from }: EventOf<'delivered'>, key: unknown): string[] {
    const handlers = new Set([id]);
    const effects = new Map<string, Set<string>>();
    for (let i = id; i < Math.min(id + EFFECT_EVENTS_MAX, this.history.length); i++) {
      const event = this.history.at(i)!;
      if (!handlers.has(event.cause)) continue;
      // One disk write may store the keys of several messages.
      if (key !== undefined && 'key' in event && event.key !== key) continue;
      if (event.kind === 'stored') handlers.add(event.id);
      const [words, object = ''] = effectOf(event, from);
      if (words !== undefined) effects.set(words, (effects.get(words) ?? new Set()).add(object));
    }
    return Array.from(effects, ([words, objects]) =>
      words.replace('#', () => listOf([...objects])),
    );
  }
}

function describeContents({ rows, updates, entries, keys, found, record }: Fields): string {
  if (rows !== undefined)
    return `the heartbeats of ${listOf(rows.map(({ member, heartbeat }) => `${member} (${heartbeat})`))}`;
  if (updates !== undefined) {
    const news = updates.map(({ member, state, incarnation }) => {
      const words = { suspect: 'is suspected', left: 'has left' }[state] ?? `is ${state}`;
      return `${member} ${words} (incarnation ${incarnation})`;
    });
    return news.length === 0 ? 'no news about members' : `the news that ${listOf(news)}`;
  }
  const names = keys ?? entries?.map(({ key }) => key);
  if (names !== undefined) return listOf(names.map(quoteValue));
  const value = (record ?? found?.[0])?.value ?? '';
  return value === '' ? '' : `the value ${quoteValue(value)}`;
}

/** Returns a verb phrase with `#` in the place of its object, or nothing for an internal event. */
function effectOf(event: SimulationEvent, sender: string): [words?: string, object?: string] {
  switch (event.kind) {
    case 'joined':
      return ['add # to its table', event.member];
    case 'suspected':
      return ['suspect #', event.member];
    case 'aliveAgain':
      return ['stop suspecting #', event.member];
    case 'removed':
    case 'left':
      return ['remove #', event.member];
    case 'served':
      if (event.operation === 'read') return ['look up #', quoteValue(event.key)];
      return [event.outcome === 'ok' ? 'apply the #' : 'refuse the #', nameOperation(event)];
    case 'copied':
      return ['store a copy of #', quoteValue(event.key)];
    case 'handedOff':
      return ['drop its copy of #', quoteValue(event.key)];
    case 'answered':
    case 'completed':
      return ['finish the #', nameOperation(event)];
    case 'sent':
      return event.to === sender ? ['reply'] : ['send a message to #', event.to];
    default:
      return [];
  }
}
