/** Parses the options of SET and GETEX. */

import type { Change } from '../../../hash-table/data/change';
import { CommandError, parseKeyword, SYNTAX_ERROR } from './command';
import { type Expiry, type ExpiryOption, parseExpiry } from './expiry-options';
import { unsupportedOptionError } from './unsupported-commands';

/** The options of one group exclude each other. */
type Group = 'condition' | 'expiry' | 'get' | 'context';
/** Maps each option of a command to its group. */
type Grammar = ReadonlyMap<string, Group>;

interface Option {
  readonly name: string;
  /** Undefined for an option that takes no argument. */
  readonly argument: string | undefined;
}

export type Options = Partial<Record<Group, Option>>;

const TIMES = ['ex', 'px', 'exat', 'pxat'];
const WITH_ARGUMENT = [...TIMES, 'ifeq', 'context'];
/** As in Redis and Valkey, any other option may be repeated, and its last argument counts. */
const ONLY_ONCE = ['ifeq', 'context'];

const inGroup = (group: Group, ...names: string[]) => names.map((name) => [name, group] as const);

export const SET_GRAMMAR: Grammar = new Map([
  ...inGroup('condition', 'nx', 'xx', 'ifeq'),
  ...inGroup('expiry', ...TIMES, 'keepttl'),
  ...inGroup('get', 'get'),
  ...inGroup('context', 'context'),
]);
export const GETEX_GRAMMAR: Grammar = new Map(inGroup('expiry', ...TIMES, 'persist'));

/** Checks only the syntax, because Redis reports a syntax error before any invalid argument. */
export function parseOptions(words: readonly string[], grammar: Grammar): Options {
  const options: Options = {};
  for (let i = 0; i < words.length; i++) {
    const name = parseKeyword(words[i]);
    const group = grammar.get(name);
    if (group === undefined) {
      const unsupported = grammar === SET_GRAMMAR ? unsupportedOptionError(name) : undefined;
      throw new CommandError(unsupported ?? SYNTAX_ERROR);
    }
    const earlier = options[group]?.name;
    const argument = WITH_ARGUMENT.includes(name) ? words[++i] : undefined;
    const conflicts = earlier !== undefined && (earlier !== name || ONLY_ONCE.includes(name));
    if (conflicts || i === words.length) throw new CommandError(SYNTAX_ERROR);
    options[group] = { name, argument };
  }
  return options;
}

export function conditionOf({ condition }: Options): Partial<Change> {
  if (condition === undefined) return {};
  if (condition.argument !== undefined) return { condition: 'equal', expected: condition.argument };
  return { condition: condition.name === 'nx' ? 'absent' : 'present' };
}

/** @param command the command name for the error message */
export function expiryOf({ expiry }: Options, command: string, now: number): Expiry {
  if (expiry?.argument !== undefined)
    return parseExpiry(expiry.name as ExpiryOption, expiry.argument, command, now);
  return { expiry: expiry?.name === 'keepttl' ? 'keep' : 'never', time: 0 };
}
