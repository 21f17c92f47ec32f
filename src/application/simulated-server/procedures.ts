/**
 * The scripts and transactions of the workload. Each is equivalent to one plain change, and the
 * history has only that change, so the checks rely on neither Lua nor the Redis layer.
 */

import { type Change, changeOf, type ChangeResult } from '../../hash-table/data/change';
import { procedureChange, WATCH } from '../../hash-table/data/procedure';
import type { AtomicCommand } from '../../hash-table/messages/store-events';
import { encodeScript, encodeTransaction } from '../../node/redis/procedures/procedure-encoding';

export interface ProcedureArguments {
  /** A value that no other operation writes. */
  readonly value: string;
  /** The last value that the client saw for the key. */
  readonly seen: string;
  /** A small positive integer. */
  readonly digits: string;
  readonly ttlTicks: number;
}

/** Replies with the value that it found, and then with nil if a condition was not met. */
interface Template {
  readonly name: string;
  readonly meaning: (given: ProcedureArguments) => Partial<Change>;
}

interface Script extends Template {
  /** Runs after `PROLOGUE`. */
  readonly body: string;
}

interface Transaction extends Template {
  /** The commands after a GET, without their key. */
  readonly commands: (change: Change) => string[][];
}

const PROLOGUE = `local key, operand, expected, ttl = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
local old = redis.call('GET', key)
`;

export const SCRIPTS: readonly Script[] = [
  { name: 'EVAL_RO get', meaning: () => ({}), body: 'return {old}' },
  {
    name: 'EVAL unlock',
    meaning: ({ seen }) => ({ condition: 'equal', expected: seen, action: 'delete' }),
    body: "return {old, old == expected and redis.call('DEL', key)}",
  },
  {
    name: 'EVAL lock',
    meaning: ({ value, ttlTicks }) => ({ condition: 'absent', ...setFor(value, ttlTicks) }),
    body: "return {old, not old and redis.call('SET', key, operand, 'PX', ttl)}",
  },
  {
    name: 'EVAL extend',
    meaning: ({ seen, ttlTicks: time }) => ({
      condition: 'equal',
      expected: seen,
      expiry: 'after',
      time,
    }),
    body: "return {old, old == expected and redis.call('PEXPIRE', key, ttl)}",
  },
  {
    name: 'EVAL count',
    meaning: ({ digits, ttlTicks: time }) => ({
      action: 'increment',
      operand: digits,
      expiry: 'after',
      time,
    }),
    body: `local sum = redis.pcall('INCRBY', key, operand)
return {old, type(sum) == 'table' and sum or redis.call('PEXPIRE', key, ttl)}`,
  },
  {
    name: 'EVAL append',
    meaning: ({ digits }) => ({ action: 'append', operand: digits }),
    body: "return {old, redis.call('SET', key, (old or '') .. operand, 'KEEPTTL')}",
  },
  {
    name: 'EVAL other key',
    meaning: () => ({}),
    body: "redis.call('SET', key, 'never visible') return redis.call('GET', 'other')",
  },
];

export const TRANSACTIONS: readonly Transaction[] = [
  { name: 'EXEC get', meaning: () => ({}), commands: () => [] },
  {
    name: 'EXEC set',
    meaning: ({ value, ttlTicks }) => setFor(value, ttlTicks),
    commands: ({ operand, time }) => [['DEL'], ['SET', operand], ['PEXPIRE', String(time)]],
  },
  {
    name: 'EXEC append',
    meaning: ({ digits }) => ({ action: 'append', operand: digits + digits }),
    commands: ({ operand }) => [
      ['APPEND', operand.slice(0, 1)],
      ['APPEND', operand.slice(1)],
    ],
  },
];

export const WATCH_COMMAND: AtomicCommand = {
  name: 'WATCH',
  change: changeOf({ returns: 'token' }),
};

function setFor(operand: string, time: number): Partial<Change> {
  return { action: 'set', operand, expiry: 'after', time };
}

export function commandOfTemplate(
  { name, meaning }: Template,
  given: ProcedureArguments,
): AtomicCommand {
  return { name, change: changeOf({ ...meaning(given), returns: 'previous' }) };
}

/** The change that a client sends for a command. */
export function changeToSend(key: string, { name, change, watch }: AtomicCommand): Change {
  if (name === WATCH_COMMAND.name) return WATCH;
  const script = SCRIPTS.find((each) => each.name === name);
  if (script !== undefined) {
    const { operand, expected, time } = change;
    const procedure = encodeScript(
      PROLOGUE + script.body,
      [key],
      [operand, expected, String(time)],
    );
    return procedureChange(procedure, name.startsWith('EVAL_RO'));
  }
  const commands = queuedCommands(key, { name, change });
  if (commands === undefined) return change;
  return procedureChange(encodeTransaction(commands), commands.length === 1, watch);
}

/** The commands between MULTI and EXEC; undefined unless the command is a transaction. */
export function queuedCommands(
  key: string,
  { name, change }: AtomicCommand,
): string[][] | undefined {
  const writes = TRANSACTIONS.find((each) => each.name === name)?.commands(change);
  return writes && [['GET'], ...writes].map(([verb = '', ...args]) => [verb, key, ...args]);
}

export function unexpectedReply(request: string, reply: string): Error {
  return new Error(`${request} got the unexpected reply ${JSON.stringify(reply)}`);
}

/**
 * Converts the result of `changeToSend` into that of the command's own change. Returns undefined if
 * a procedure was rejected as it may be, which reveals nothing about the key.
 */
export function resultOfSent(
  { name, watch }: AtomicCommand,
  result: ChangeResult,
): ChangeResult | undefined {
  if (name === WATCH_COMMAND.name) return { ...result, status: 'applied' };
  if (![...SCRIPTS, ...TRANSACTIONS].some((each) => each.name === name)) return result;
  const reply = result.previous;
  if (reply === '' && watch === undefined) throw new Error(`${name} was aborted without a WATCH`);
  if (reply === '' || (name === 'EVAL other key' && reply.startsWith('-'))) return undefined;
  const match = /^\*\d\r\n\$(?:-1|\d+\r\n(.*))\r\n(.*)/.exec(reply);
  if (match === null) throw unexpectedReply(name, reply);
  const [, previous, next = ''] = match;
  const error = next.includes('overflow') ? 'overflow' : 'not an integer';
  const status = next === '$-1' ? 'unmet' : next.startsWith('-') ? error : 'applied';
  return { status, existed: previous !== undefined, previous: previous ?? '', number: '' };
}
