/** Random Redis commands on a few keys, with valid, invalid and boundary arguments. */

import type { Stream } from '../../../src/simulation/random';

/** Absolute expiry times start in the year 2100, after all relative ones. */
export const FAR_FUTURE_MS = 4_102_444_800_000;
/** Relative expiry times are distinct multiples of this, so that timing cannot change their order. */
export const TTL_STEP_MS = 1_000_000;

const split = (text: string) => text.split(' ');
const INT64_LIMITS = split('9223372036854775807 -9223372036854775808');
const MALFORMED = [...split('x 01 +1 -0 1.0 9223372036854775808'), '', ' 1', '1 '];
const SMALL = split('0 1 2 3 7 -1 -2 -3 -20 20');
const KEYS = split('a b c');
// The precision of Redis's sums depends on the processor, and ringsim follows x86.
const INEXACT = process.arch === 'x64' ? split('0.1 -3.3e-5 1e30 1e-20 1.1e4932 1e-4950') : [];
const FLOATS = [
  ...split('1.5 -.25 5. 2E3 0x1.8p1 -0XfF 0x inf -Infinity nan 1e 1e5000'),
  ...INEXACT,
];

const WORDS: Readonly<Record<string, readonly string[]>> = {
  key: KEYS,
  value: [...SMALL, ...SMALL, ...INT64_LIMITS, ...MALFORMED, ...FLOATS, 'héllo\r\n\0'],
  integer: [...SMALL, ...SMALL, ...INT64_LIMITS, ...MALFORMED],
  float: [...SMALL, ...FLOATS, ...MALFORMED],
  // Redis accepts offsets up to 512 MiB, and overflows on the largest ones.
  offset: [...SMALL, ...SMALL, '536870913', ...MALFORMED],
  pattern: ['*', '[ab]', '[^a]', '?', 'a*', '??', ''],
  flag: split('NX xx GT lt XX LT other'),
  count: split('0 1 2 -1 x'),
  mode: split('SYNC async other'),
};

const SET_OPTIONS = split('NX xx GET get KEEPTTL PERSIST EX');
const TIME_OPTIONS = ['EX <s>', 'px <ms>', 'EXAT <at-s>', 'PXAT <at-ms>'];

/** `<name>` is a random word, and `name*` is up to three of them. */
const TEMPLATES = [
  ...new Array<string>(6).fill('SET <key> <value> option*'),
  ...['GET', 'GETDEL', 'INCR', 'DECR', 'PERSIST', 'STRLEN'].map((name) => `${name} <key>`),
  ...['SETNX', 'GETSET', 'APPEND', 'DELIFEQ'].map((name) => `${name} <key> <value>`),
  ...['TOUCH', 'EXISTS', 'MGET', 'DEL'].map((name) => `${name} key*`),
  ...['SET <key> <value> IFEQ <integer>', 'SET <key> <integer> IFEQ <value> GET'],
  ...['INCRBY <key> <integer>', 'DECRBY <key> <integer>', 'INCRBYFLOAT <key> <float>'],
  ...['GETRANGE <key> <integer> <integer>', 'SETRANGE <key> <offset> <value>'],
  ...['EXPIRE <key> <s> flag*', 'PEXPIRE <key> <ms> flag*', 'GETEX <key> option*'],
  ...['EXPIREAT <key> <at-s> flag*', 'PEXPIREAT <key> <at-ms> flag*', 'GETEX <key> <time>'],
  ...['SETEX <key> <s> <value>', 'KEYS <pattern>'],
];

/** Redis 7.0 lacks IFEQ, and KEYS is not allowed in a transaction. */
const QUEUED_TEMPLATES = [
  ...TEMPLATES.filter((template) => !/IFEQ|KEYS/.test(template)),
  ...['MSET <key> <value> <key> <value>', 'MSET <key> <value> <key>', 'ECHO <value>', 'UNWATCH'],
  "EVAL return{redis.pcall('incrby',KEYS[1],ARGV[1]),redis.call('get',KEYS[1])} 1 <key> <integer>",
  ...["EVAL_RO return(redis.call('strlen',KEYS[1])) 1 <key>", 'EVAL return(#ARGV) <count> <key>'],
  `EVALSHA ${'0'.repeat(40)} 1 <key>`,
];
const MISPLACED = ['MULTI', 'WATCH a', 'NOSUCH', 'DISCARD x', 'EXEC x', 'WATCH'].map(split);

export class RandomCommands {
  private ttls = 0;

  constructor(private readonly random: Stream) {}

  next(): string[] {
    return this.expand(this.random.below(100) === 0 ? 'FLUSHDB mode*' : this.pick(TEMPLATES));
  }

  /** A transaction, perhaps with a WATCH and commands between that and MULTI. */
  transaction(isOnOneKey: boolean): string[][] {
    const key = this.pick(KEYS);
    const watches = isOnOneKey && this.random.below(2) === 0;
    const some = (counts: number[]) =>
      Array.from({ length: this.pick(counts) }, () => this.queued(isOnOneKey ? key : undefined));
    return [
      ...(watches ? [['WATCH', key], ...some([0, 1, 1, 2])] : []),
      ['MULTI'],
      ...some([0, 1, 2, 3, 4]),
      ...(this.random.below(20) === 0 ? [this.pick(MISPLACED)] : []),
      [this.random.below(10) === 0 ? 'DISCARD' : 'EXEC'],
    ];
  }

  private queued(key: string | undefined): string[] {
    const words = this.expand(this.pick(QUEUED_TEMPLATES));
    return words.map((word) => (KEYS.includes(word) ? (key ?? word) : word));
  }

  private expand(template: string): string[] {
    return split(template).flatMap((part) => {
      if (part.startsWith('<')) return this.wordsOf(part.slice(1, -1));
      if (!part.endsWith('*')) return [part];
      const length = this.pick([0, 1, 1, 1, 2, 2, 3]);
      return Array.from({ length }, () => this.wordsOf(part.slice(0, -1))).flat();
    });
  }

  private wordsOf(name: string): string[] {
    if (name === 'time') return this.expand(this.pick(TIME_OPTIONS));
    if (name === 'option') return this.expand(this.pick([...SET_OPTIONS, ...TIME_OPTIONS]));
    return [name in WORDS ? this.pick(WORDS[name]!) : this.timeOf(name)];
  }

  private timeOf(unit: string): string {
    const isAbsolute = unit.startsWith('at');
    if (this.random.below(5) === 0)
      return this.pick(['0', '-5', 'x', INT64_LIMITS[1]!, isAbsolute ? '1' : '']);
    const ms = isAbsolute
      ? FAR_FUTURE_MS + 1_000 * this.random.below(3)
      : TTL_STEP_MS * (1 + ((++this.ttls * 7_919) % 10_007));
    return String(unit.endsWith('ms') ? ms : ms / 1_000);
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)]!;
  }
}
