/** Generates the atomic commands of the mix entries in `COMMAND_KINDS`. */

import { extendLockChange, lockChange, unlockChange } from '../../hash-table/data/atomic-changes';
import { type Change, changeOf } from '../../hash-table/data/change';
import type { AtomicCommand } from '../../hash-table/messages/store-events';
import type { CommandKind } from '../../scenario/sections/clients';
import {
  commandOfTemplate,
  type ProcedureArguments,
  SCRIPTS,
  TRANSACTIONS,
  WATCH_COMMAND,
} from '../simulated-server/procedures';

export const LOCK_KEY = 'lock';
/** Short enough for many keys to expire in a run. The production preset has ticks of 1 ms. */
const TTL_TICKS_MAX = 1_000;

export interface CommandInput {
  /** Returns a random integer from 0 to `count` - 1. */
  readonly below: (count: number) => number;
  readonly now: number;
  /** A value that no other operation writes. */
  readonly value: string;
  /** The last value that the client saw for the key. */
  readonly seen: string;
  /** The change by which the client acquired the lock, unless it has given the lock up. */
  readonly acquired: Change | undefined;
  /** What the client's WATCH of the key returned, if that was its last operation. */
  readonly watch?: string | undefined;
}

type Fields = (input: CommandInput) => Partial<Change>;

/** The commands of `change`. SET is listed twice, because it has the most options. */
const CHANGES: readonly (readonly [string, Fields])[] = [
  ['SET', set],
  ['SET', set],
  ['GETDEL', () => ({ action: 'delete', returns: 'previous' })],
  ['GETEX', (input) => ({ condition: 'present', returns: 'previous', ...expiry(input, 'never') })],
  ['DELIFEQ', ({ seen }) => ({ action: 'delete', condition: 'equal', expected: seen })],
  // Digits keep a number valid for increments.
  ['APPEND', ({ below }) => ({ action: 'append', operand: String(below(100)) })],
  [
    'SETRANGE',
    ({ below }) => ({ action: 'setRange', offset: below(4), operand: String(1 + below(99)) }),
  ],
  ['INCRBY', ({ below }) => ({ action: 'increment', operand: String(below(199) - 99) })],
  ['INCRBYFLOAT', ({ below }) => ({ action: 'incrementFloat', operand: `${below(100)}.5` })],
];

export function generateCommand(kind: CommandKind, input: CommandInput): AtomicCommand {
  switch (kind) {
    case 'expire': {
      const condition = pick(input, [
        'present',
        'no ttl',
        'has ttl',
        'later',
        'earlier',
        'has later ttl',
      ]);
      return { name: 'EXPIRE', change: changeOf({ condition, ...expiry(input) }) };
    }
    case 'persist':
      return { name: 'PERSIST', change: changeOf({ condition: 'has ttl', expiry: 'never' }) };
    case 'change': {
      const [name, fields] = pick(input, CHANGES);
      return { name, change: changeOf(fields(input)) };
    }
    case 'lock':
      return lockCommand(input);
    case 'script':
      return commandOfTemplate(pick(input, SCRIPTS), procedureArguments(input));
    case 'transaction': {
      const { watch, below } = input;
      if (watch === undefined && below(2) === 0) return WATCH_COMMAND;
      return { ...commandOfTemplate(pick(input, TRANSACTIONS), procedureArguments(input)), watch };
    }
  }
}

function procedureArguments({ value, seen, below }: CommandInput): ProcedureArguments {
  return { value, seen, digits: String(1 + below(99)), ttlTicks: 1 + below(TTL_TICKS_MAX) };
}

function set(input: CommandInput): Partial<Change> {
  const condition = pick(input, ['always', 'absent', 'present', 'equal']);
  return {
    action: 'set',
    operand: input.value,
    condition,
    expected: condition === 'equal' ? input.seen : '',
    returns: pick(input, ['nothing', 'previous']),
    ...expiry(input, 'keep', 'never'),
  };
}

/** Picks a relative expiry time, an absolute one that has sometimes passed, or one of `others`. */
function expiry(input: CommandInput, ...others: Change['expiry'][]): Partial<Change> {
  const kind = pick(input, ['after', 'at', ...others]);
  const ttl = 1 + input.below(TTL_TICKS_MAX);
  if (kind !== 'at') return { expiry: kind, time: kind === 'after' ? ttl : 0 };
  return { expiry: kind, time: Math.max(1, input.now + ttl - TTL_TICKS_MAX / 10) };
}

function lockCommand(input: CommandInput): AtomicCommand {
  const { acquired, value, below } = input;
  // Acquiring the lock again under a new owner name leaves the old one to expire.
  const name = pick(input, ['extendLock', 'unlock', 'unlock', 'lock']);
  if (acquired === undefined || name === 'lock')
    return { name: 'lock', change: lockChange(value, 1 + below(TTL_TICKS_MAX)) };
  const { operand: owner, time } = acquired;
  return { name, change: name === 'unlock' ? unlockChange(owner) : extendLockChange(owner, time) };
}

function pick<const T>({ below }: CommandInput, choices: readonly T[]): T {
  return choices[below(choices.length)]!;
}
