/** The string commands that read and modify a key in one atomic step. */

import type { Change } from '../../../hash-table/data/change';
import { VALUE_BYTES_MAX } from '../../../hash-table/data/record';
import { bulk, error, integer, nullReply } from '../protocol/reply';
import {
  type DataCall,
  CommandError,
  INT64_MIN,
  parseInt64,
  parseInteger,
  parseKey,
  type DataCommand,
} from './command';
import { readError } from './error-replies';
import {
  type ChangeCommand,
  changeCommand,
  type ChangeReply,
  oneIfApplied,
  previousValue,
  runChange,
} from './run-change';
import { expiryOf, GETEX_GRAMMAR, parseOptions } from './set-options';
import { get } from './string-commands';

const integerReply: ChangeReply = ({ number }) => integer(BigInt(number));

function overwrite(value: string | undefined): Partial<Change> {
  return { action: 'set', operand: value!, expiry: 'never' };
}

function increment(amount: bigint): Partial<Change> {
  return { action: 'increment', operand: String(amount) };
}

function decrementBy([arg]: readonly string[]): Partial<Change> {
  const amount = parseInt64(arg!);
  if (amount === INT64_MIN) throw new CommandError('ERR decrement would overflow');
  return increment(-amount);
}

function setRange([start, bytes]: readonly string[]): Partial<Change> {
  // All offsets beyond the largest value have the same result.
  const offset = Math.min(parseInteger(start!), VALUE_BYTES_MAX + 1);
  if (offset < 0) throw new CommandError('ERR offset is out of range');
  return { action: 'setRange', offset, operand: bytes! };
}

function getex(call: DataCall): void {
  const { args, protocol, store, respond } = call;
  const key = parseKey(args[1]!);
  const options = parseOptions(args.slice(2), GETEX_GRAMMAR);
  if (options.expiry === undefined) {
    get(call);
    return;
  }
  try {
    const expiry = expiryOf(options, 'getex', call.now());
    runChange(call, { condition: 'present', ...expiry, returns: 'previous' }, previousValue);
  } catch (problem) {
    if (!(problem instanceof CommandError)) throw problem;
    // Redis reports an invalid time only if the key exists.
    store.read(key, (found) => {
      const reply = found.existed ? error(problem.message) : nullReply(protocol);
      respond(readError(found) ?? reply);
    });
  }
}

const CHANGES: readonly ChangeCommand[] = [
  {
    name: 'setnx',
    arity: 3,
    summary: 'Sets the value of a key only if the key does not exist.',
    change: ([value]) => ({ ...overwrite(value), condition: 'absent' }),
    reply: oneIfApplied,
  },
  {
    name: 'getset',
    arity: 3,
    summary: 'Sets the value of a key and returns its previous value.',
    change: ([value]) => ({ ...overwrite(value), returns: 'previous' }),
    reply: previousValue,
  },
  {
    name: 'getdel',
    arity: 2,
    summary: 'Deletes a key and returns its value.',
    change: () => ({ action: 'delete', condition: 'present', returns: 'previous' }),
    reply: previousValue,
  },
  {
    name: 'delifeq',
    arity: 3,
    summary: 'Deletes a key only if it has the given value.',
    change: ([value]) => ({ action: 'delete', condition: 'equal', expected: value! }),
    reply: oneIfApplied,
  },
  {
    name: 'incr',
    arity: 2,
    summary: 'Adds 1 to the integer value of a key.',
    change: () => increment(1n),
    reply: integerReply,
  },
  {
    name: 'decr',
    arity: 2,
    summary: 'Subtracts 1 from the integer value of a key.',
    change: () => increment(-1n),
    reply: integerReply,
  },
  {
    name: 'incrby',
    arity: 3,
    summary: 'Adds an integer to the integer value of a key.',
    change: ([amount]) => increment(parseInt64(amount!)),
    reply: integerReply,
  },
  {
    name: 'decrby',
    arity: 3,
    summary: 'Subtracts an integer from the integer value of a key.',
    change: decrementBy,
    reply: integerReply,
  },
  {
    name: 'incrbyfloat',
    arity: 3,
    summary: 'Adds a floating-point number to the value of a key.',
    change: ([amount]) => ({ action: 'incrementFloat', operand: amount! }),
    reply: ({ number }) => bulk(number),
  },
  {
    name: 'append',
    arity: 3,
    summary: 'Appends bytes to the value of a key and returns the new length.',
    change: ([bytes]) => ({ action: 'append', operand: bytes! }),
    reply: integerReply,
  },
  {
    name: 'setrange',
    arity: 4,
    summary: 'Overwrites part of the value of a key and returns the new length.',
    change: setRange,
    reply: integerReply,
  },
];

export const ATOMIC_COMMANDS: readonly DataCommand[] = [
  ...CHANGES.map((command) => changeCommand('string', command)),
  {
    name: 'getex',
    arity: -2,
    summary: 'Returns the value of a key, and optionally sets or removes its expiry time.',
    group: 'string',
    isWrite: true,
    keys: [1, 1, 1],
    run: getex,
  },
];
