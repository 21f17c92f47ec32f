/** The commands that set or remove the expiry time of a key. */

import type { Change } from '../../../hash-table/data/change';
import { CommandError, excerptOf, INT64_MIN, parseKeyword, type DataCommand } from './command';
import { type ExpiryOption, parseExpiry } from './expiry-options';
import { changeCommand, oneIfApplied } from './run-change';

const FLAGS = ['nx', 'xx', 'gt', 'lt'];

function parseCondition(words: readonly string[]): Change['condition'] {
  const unknown = words.find((word) => !FLAGS.includes(parseKeyword(word)));
  if (unknown !== undefined) throw new CommandError(`ERR Unsupported option ${excerptOf(unknown)}`);
  const flags = new Set(words.map(parseKeyword));
  if (flags.has('nx') && flags.size > 1)
    throw new CommandError('ERR NX and XX, GT or LT options at the same time are not compatible');
  if (flags.has('gt') && flags.has('lt'))
    throw new CommandError('ERR GT and LT options at the same time are not compatible');
  if (flags.has('nx')) return 'no ttl';
  if (flags.has('gt')) return 'later';
  if (flags.has('lt')) return flags.has('xx') ? 'has later ttl' : 'earlier';
  return flags.has('xx') ? 'has ttl' : 'present';
}

function expireCommand(name: string, option: ExpiryOption, time: string): DataCommand {
  return changeCommand('generic', {
    name,
    arity: -3,
    summary: `Sets the ${time}, with an optional condition (NX, XX, GT or LT).`,
    change: (args, now) => ({
      condition: parseCondition(args.slice(1)),
      ...parseExpiry(option, args[0]!, name, now, INT64_MIN),
    }),
    reply: oneIfApplied,
  });
}

export const EXPIRE_COMMANDS: readonly DataCommand[] = [
  expireCommand('expire', 'ex', 'TTL of a key in seconds'),
  expireCommand('pexpire', 'px', 'TTL of a key in milliseconds'),
  expireCommand('expireat', 'exat', 'expiry time of a key in Unix seconds'),
  expireCommand('pexpireat', 'pxat', 'expiry time of a key in Unix milliseconds'),
  changeCommand('generic', {
    name: 'persist',
    arity: 2,
    summary: 'Removes the expiry time of a key.',
    change: () => ({ condition: 'has ttl', expiry: 'never' }),
    reply: oneIfApplied,
  }),
];
