/** Puts into words what a message is for, what it carries, and what its receiver will do. */

import { groups } from 'd3-array';
import { joinWithAnd } from '../../../common/join-with-and';
import { quoteValue } from '../../../common/quote-value';
import { formatMessage } from '../../../explain/format/message-fields';
import type { SentEvent } from '../../../history/event';
import type { StoredRecord } from '../../../host/stored-record';
import type { Scenario } from '../../../scenario/model/scenario';
import { hasUserCode } from '../../../scenario/model/under-test';
import { listOf } from '../../data/describe-partition';
import { valuesOf } from '../copies';
import { classOfMessage, type MessageClass } from '../message-classes';
import type { Effect } from './claim';
import { describeRequest } from './plain-words';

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
/** `#` stands for the objects of the effect. */
const EFFECTS: Readonly<Record<Effect['kind'], string>> = {
  joined: 'add # to its table',
  suspected: 'suspect #',
  aliveAgain: 'stop suspecting #',
  removed: 'remove #',
  heartbeat: 'reset its timers for #',
  incarnation: 'update its entry for #',
  probed: 'stop its timers for #',
  read: 'look up #',
  applied: 'apply the #',
  refused: 'refuse the #',
  copied: 'store a copy of #',
  handedOff: 'drop its copy of #',
  finished: 'finish the #',
  replied: 'reply',
  sent: 'send a message to #',
};

export function describePurpose(
  { node, to, type, message }: SentEvent,
  scenario: Scenario,
): string {
  const receiver = to === node ? 'itself' : to;
  // A plug-in's message may have the name of a built-in one, and only its author knows its purpose.
  if (hasUserCode(scenario)) return `sends ${receiver} ${NOUNS.other}`;
  const purpose = PURPOSES[type]?.(receiver, (message ?? {}) as unknown as Fields);
  return purpose ?? `sends ${receiver} ${NOUNS[classOfMessage(type, scenario)]}`;
}

/** Returns an empty string if a message carries nothing that a reader needs. */
export function describeContents({ type, message = {} }: SentEvent, scenario: Scenario): string {
  if (hasUserCode(scenario)) return formatMessage(type, message);
  return type in PURPOSES ? describeFields(message as unknown as Fields) : '';
}

export function describeEffects(effects: readonly Effect[]): string {
  const phrases = groups(effects, ({ kind }) => kind).map(([kind, alike]) => {
    const objects = alike.map(({ object, change }) => {
      if (change !== undefined) return `${object} (${kind} ${change.join(' → ')})`;
      return ['read', 'copied', 'handedOff'].includes(kind) ? quoteValue(object) : object;
    });
    return EFFECTS[kind].replace('#', () => listOf([...new Set(objects)]));
  });
  return joinWithAnd(phrases);
}

function describeFields({ rows, updates, entries, keys, found, record }: Fields): string {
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
  const stored = record ?? found?.[0];
  // The reply to a write has its record without the value.
  const values = stored === undefined ? [] : valuesOf(stored).filter(Boolean).map(quoteValue);
  return values.length === 0
    ? ''
    : `the ${values.length > 1 ? 'siblings' : 'value'} ${listOf(values)}`;
}
