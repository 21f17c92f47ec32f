/** Reads the course's `.conf` files, which consist of `KEY: value` lines in any order. */

import { oneOf, optional } from '../../../common/validators';
import { closest, distance } from 'fastest-levenshtein';
import type { FaultStep } from '../../model/fault-plan';
import { COURSE_TESTS, type CourseTest } from '../../sections/workload';
import { cluster, type ClusterOptions } from '../../builder/cluster';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import type { CourseScenario, Rubric, Scenario } from '../../model/scenario';
import { decodeText } from '../../../common/decode-text';
import { NO_PLUGINS, type Plugins } from '../../builder/plugins';

/**
 * Maximum cluster size in a `.conf` file. It is the limit of the course assignment's original
 * simulator.
 */
const NODES_MAX = 1000;
export const CONF_BYTES_MAX = 65_536;
export const PARTS = ['membership', 'store'] as const;
/** The part of the course assignment that a run tests. */
export type Part = (typeof PARTS)[number];

/** The result of reading a `.conf` file. */
export interface ReadScenario {
  readonly scenario: CourseScenario;
  /** One warning for each setting that was ignored. */
  readonly warnings: readonly string[];
}

/** Maps the key names of an older fork of the course's simulator to the standard names. */
const ALIASES: ReadonlyMap<string, ConfKey> = new Map([['NODES', 'MAX_NNB']]);

const KEYS = ['MAX_NNB', 'SINGLE_FAILURE', 'DROP_MSG', 'MSG_DROP_PROB', 'CRUD_TEST'] as const;
export type ConfKey = (typeof KEYS)[number];
const MEMBERSHIP_KEYS: readonly ConfKey[] = ['SINGLE_FAILURE', 'DROP_MSG', 'MSG_DROP_PROB'];
/** Maximum edit distance at which an unknown key is treated as a typo. */
const TYPO_DISTANCE_MAX = 4;

interface Entry {
  readonly value: string;
  readonly line: number;
  readonly keyColumn: number;
  readonly valueColumn: number;
}

type Settings = ReadonlyMap<ConfKey, Entry>;

/**
 * Parses one of the course's `.conf` files.
 * @param file the path for error messages; its base name without `.conf` names the scenario
 * @param part the part to run; by default, inferred from the file's keys
 * @throws InputError with a message in the form `file:line:column: problem`
 */
export function readConf(file: string, bytes: Uint8Array, part?: Part): ReadScenario {
  return readConfWith(NO_PLUGINS, file, bytes, part);
}

/** Like `readConf`, but the scenario runs the given plug-ins. */
export function readConfWith(
  plugins: Plugins,
  file: string,
  bytes: Uint8Array,
  part?: Part,
): ReadScenario {
  optional(oneOf(...PARTS))(part, 'part');
  if (bytes.length > CONF_BYTES_MAX) {
    throw new InputError(
      `${file}:1:1`,
      `too large: a .conf file is limited to ${CONF_BYTES_MAX} bytes`,
    );
  }
  const { settings, lines } = parse(file, decodeText(file, bytes));
  const reader = new SettingReader(file, settings, lines);
  const isMembership = MEMBERSHIP_KEYS.some((key) => settings.has(key));
  const chosen = part ?? (isMembership ? 'membership' : 'store');
  const name = escapeControlCharacters(file.replace(/^.*[\\/]/, '').replace(/\.conf$/i, ''));
  const warnings: string[] = [];
  const ignore = (key: ConfKey, why: string) => {
    const entry = settings.get(key);
    if (entry) warnings.push(`${file}:${entry.line}:${entry.keyColumn}: ${key} is ignored${why}`);
  };
  if (chosen === 'store')
    for (const key of MEMBERSHIP_KEYS) ignore(key, ' in a store run (--part membership uses it)');
  else {
    ignore('CRUD_TEST', ' in a membership run (--part store runs it)');
    // The course's own files combine a probability with "DROP_MSG: 0".
    if (Number(settings.get('MSG_DROP_PROB')?.value) > 0 && !settings.has('DROP_MSG'))
      ignore('MSG_DROP_PROB', '; add "DROP_MSG: 1" to drop messages');
  }
  // Read both the membership and the store settings, so that invalid values are reported even if
  // this run does not use them.
  const nodes = reader.integer('MAX_NNB', 1, NODES_MAX);
  const membership = readMembership(reader, chosen === 'membership');
  const test = reader.oneOf('CRUD_TEST', COURSE_TESTS, chosen === 'store');
  if (chosen === 'membership' && plugins.store !== undefined) {
    const problem = `is a membership scenario, so the custom store ${plugins.store.name} would not run`;
    throw new InputError(file, `${problem}; use a scenario with CRUD_TEST`);
  }
  const scenario =
    chosen === 'membership' || test === undefined
      ? membershipScenario(name, nodes, membership, plugins)
      : storeScenario(name, nodes, test, plugins);
  return { scenario, warnings };
}

interface MembershipSettings {
  readonly single: boolean;
  readonly drops: boolean;
  readonly probability: number;
}

function readMembership(reader: SettingReader, required: boolean): MembershipSettings {
  const single = reader.flag('SINGLE_FAILURE', required);
  const drops = reader.flag('DROP_MSG', false) ?? false;
  const probability = reader.probability('MSG_DROP_PROB', required && drops) ?? 0;
  return { single: single ?? true, drops, probability };
}

function parse(file: string, text: string): { settings: Settings; lines: number } {
  const settings = new Map<ConfKey, Entry>();
  const lines = text.split(/\r\n|\n|\r/);
  for (const [index, content] of lines.entries()) {
    if (/^\s*(#|\/\/|$)/.test(content)) continue;
    const [key, setting] = parseLine(file, content, index + 1);
    const earlier = settings.get(key);
    if (earlier !== undefined) {
      const place = `${file}:${setting.line}:${setting.keyColumn}`;
      throw new InputError(place, `duplicate key ${key}, first set on line ${earlier.line}`);
    }
    settings.set(key, setting);
  }
  if (settings.size === 0) {
    throw new InputError(
      `${file}:1:1`,
      'empty file: see testcases/create.conf for the required keys',
    );
  }
  return { settings, lines: lines.length };
}

function parseLine(file: string, content: string, line: number): [ConfKey, Entry] {
  const control = content.search(/[^\P{Cc}\t]/u);
  if (control >= 0) {
    throw new InputError(
      `${file}:${line}:${control + 1}`,
      'unexpected control character; is this a text file?',
    );
  }
  const match = /^(\s*)([^\s:]+)(\s*:\s*)/.exec(content);
  if (match === null) {
    const column = content.search(/\S/) + 1;
    throw new InputError(
      `${file}:${line}:${column}`,
      `expected "KEY: value", where KEY is one of ${KEYS.join(', ')}`,
    );
  }
  const [start, indent = '', word = '', colon = ''] = match;
  const value = content
    .slice(start.length)
    .split(/#|\/\//, 1)[0]!
    .trimEnd()
    .replace(/^(["'])(.*)\1$/, '$2');
  const keyColumn = indent.length + 1;
  const upper = word.toUpperCase();
  const key = KEYS.find((known) => known === upper) ?? ALIASES.get(upper);
  if (key === undefined) {
    throw new InputError(`${file}:${line}:${keyColumn}`, unknownKey(word));
  }
  const valueColumn = keyColumn + word.length + colon.length;
  return [key, { value, line, keyColumn, valueColumn }];
}

function unknownKey(word: string): string {
  const known = closest(word.toUpperCase(), KEYS);
  const isTypo = distance(word.toUpperCase(), known) <= TYPO_DISTANCE_MAX;
  const hint = isTypo ? `did you mean ${known}?` : `expected one of ${KEYS.join(', ')}`;
  return `unknown key ${shown(word)}, ${hint}`;
}

/** Reads typed values, reporting invalid or missing ones with their line and column. */
class SettingReader {
  constructor(
    private readonly file: string,
    private readonly settings: Settings,
    private readonly lines: number,
  ) {}

  integer(key: ConfKey, min: number, max: number): number {
    const allowed = `an integer from ${min} to ${max}`;
    const setting = this.required(key, allowed);
    const value = /^[0-9]{1,15}$/.test(setting.value) ? Number(setting.value) : NaN;
    if (!(value >= min && value <= max)) throw this.invalidValue(key, setting, allowed);
    return value;
  }

  flag(key: ConfKey, required: boolean): boolean | undefined {
    const value = this.oneOf(key, ['0', '1'], required);
    return value === undefined ? undefined : value === '1';
  }

  probability(key: ConfKey, required: boolean): number | undefined {
    const allowed = 'a number from 0 to 1, such as 0.1';
    const setting = this.find(key, required, allowed);
    if (setting === undefined) return undefined;
    const isNumber = /^([0-9]{1,15}(\.[0-9]*)?|\.[0-9]+)$/.test(setting.value);
    const value = isNumber ? Number(setting.value) : NaN;
    if (!(value >= 0 && value <= 1)) throw this.invalidValue(key, setting, allowed);
    return value;
  }

  oneOf<T extends string>(key: ConfKey, words: readonly T[], required: boolean): T | undefined {
    const allowed = words.length === 2 ? words.join(' or ') : `one of ${words.join(', ')}`;
    const setting = this.find(key, required, allowed);
    if (setting === undefined) return undefined;
    const word = words.find((known) => known === setting.value.toUpperCase());
    if (word === undefined) throw this.invalidValue(key, setting, allowed);
    return word;
  }

  private find(key: ConfKey, required: boolean, allowed: string): Entry | undefined {
    return required ? this.required(key, allowed) : this.settings.get(key);
  }

  private required(key: ConfKey, allowed: string): Entry {
    const setting = this.settings.get(key);
    if (setting !== undefined) return setting;
    throw new InputError(`${this.file}:${this.lines}:1`, `${key} is missing: expected ${allowed}`);
  }

  private invalidValue(
    key: ConfKey,
    { line, valueColumn, value }: Entry,
    allowed: string,
  ): InputError {
    const place = `${this.file}:${line}:${valueColumn}`;
    return new InputError(place, `${key} cannot be ${shown(value)}: expected ${allowed}`);
  }
}

/** Truncates and quotes text for an error message. */
function shown(word: string): string {
  const short = word.length > 40 ? `${word.slice(0, 40)}...` : word;
  return JSON.stringify(short);
}

/** The tick at which nodes crash in a membership test, as the course assignment specifies. */
const FAILURE_TICK = 100;
/** The first tick of message loss in a membership test, as the course assignment specifies. */
const FIRST_LOSS_TICK = 51;
const LAST_LOSS_TICK = 300;

function courseCluster(options: ClusterOptions, plugins: Plugins): Scenario {
  // The course's scenarios have no partitions, so built-in nodes never contact removed members.
  const membership = plugins.protocol === undefined ? { heal: false } : {};
  return cluster({ ...options, nodeOrder: 'falling', membership }, plugins);
}

function membershipScenario(
  name: string,
  nodes: number,
  settings: MembershipSettings,
  plugins: Plugins,
): CourseScenario {
  const { single, drops, probability } = settings;
  const failure: FaultStep = {
    id: 'failure',
    at: FAILURE_TICK,
    crash: { draw: single ? 'one' : 'half' },
  };
  const rubric: Rubric = { part: 'membership', failures: single ? 'single' : 'multi', drops };
  const loss = { probability, firstTick: FIRST_LOSS_TICK, lastTick: LAST_LOSS_TICK };
  const network = drops ? { loss } : {};
  const course = courseCluster({ name, nodes, network, faults: [failure] }, plugins);
  return { ...course, rubric };
}

function storeScenario(
  name: string,
  nodes: number,
  test: CourseTest,
  plugins: Plugins,
): CourseScenario {
  const workload = { course: test };
  const course = courseCluster({ name, nodes, store: true, workload }, plugins);
  return { ...course, rubric: { part: 'store', test } };
}

/** A course scenario and the file it was read from. */
export interface NamedScenario {
  readonly file: string;
  readonly scenario: CourseScenario;
}
