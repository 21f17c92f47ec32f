import * as fc from 'fast-check';
import { checkLinearizability } from '../../src/analysis/linearizability/check';
import { InputError } from '../../src/common/input-error';
import { type HistoryOptions, readHistory } from '../../src/inputs/history-file/read-history';
import { scaledTrials } from '../support/trials';

/** Each entry is a process, a type, an operation and a value. */
const ENTRIES = [
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  [1, 'invoke', 'cas', [1, 2]],
  ['nemesis', 'info', 'start', null],
  [1, 'info', 'cas', 'timed-out'],
  [2, 'invoke', 'write', 3],
  [2, 'fail', 'write', 3],
  [3, 'invoke', 'read', null],
  [4, 'invoke', 'write', 4],
  [3, 'ok', 'read', 2],
] as const;

const edn = (value: unknown): string =>
  Array.isArray(value)
    ? `[${value.map(edn).join(' ')}]`
    : typeof value === 'string'
      ? `:${value}`
      : JSON.stringify(value).replace('null', 'nil');
const WORDS = ENTRIES.map((entry) => entry.map(edn));
const MAPS = WORDS.map(
  ([p, type, f, value]) => `{:process ${p}, :type ${type}, :f ${f}, :value ${value}}`,
);
const OBJECTS = ENTRIES.map(([process, type, f, value]) => ({ process, type, f, value }));
const LOG = WORDS.map((words) => words.join('\t'));

const FORMATS = {
  'one EDN map per line': MAPS.join('\n'),
  'an EDN vector with comments': `; a (comment\n[${MAPS.join(' ; another]\r\n')}] ; end\r\n; more\r\n`,
  'an EDN list on one line': `(${MAPS.join('')})`,
  'EDN maps over several lines': `[\n${MAPS.join('\n').replaceAll(', ', '\n')}\n]\n`,
  'tagged records with errors': MAPS.map(
    (map) => `#jepsen.history.Op${map.replace('}', ' :error ["a }" #{:n1} {[1] (2)}]}')}`,
  ).join('\n'),
  'a JSON array': JSON.stringify(OBJECTS, null, 2),
  'JSON lines with uppercase types': OBJECTS.map((each) =>
    JSON.stringify({ ...each, type: each.type.toUpperCase() }),
  ).join('\n'),
  'history.txt': LOG.map((line) => `${line}\tindeterminate: {"a\n`).join(''),
  "Porcupine's log": LOG.map((line) => `INFO  jepsen.util - ${line.replaceAll('\t', '  ')}`).join(
    '\n',
  ),
  'a console log that repeats operations': [
    'INFO [12:00:00] main - jepsen.core Running test',
    ...LOG.map((line) => `INFO [12:00:01] jepsen worker 0 - jepsen.util ${line}`),
    ...LOG,
  ].join('\n'),
};

test.each(Object.entries(FORMATS))('reads %s', (_, text) => {
  const { modelName, operations } = readHistory('h', text);
  expect(modelName).toBe('cas-register');
  expect(
    operations.map(({ input, output, completedAt }) => [input, output, completedAt !== undefined]),
  ).toEqual([
    [{ type: 'write', value: 1 }, undefined, true],
    [{ type: 'cas', expected: 1, value: 2 }, undefined, false],
    [{ type: 'read' }, 2, true],
    [{ type: 'write', value: 4 }, undefined, false],
  ]);
});

/** Builds a sequential history from operations such as `:f :read :value nil => 1`. */
function sequential(...operations: readonly string[]): string {
  return operations
    .flatMap((operation) => {
      const [call, result] = operation.split(' => ');
      const end = result === undefined ? call : call!.replace(/:value .*/, `:value ${result}`);
      return [`{:process 0 :type :invoke ${call}}`, `{:process 0 :type :ok ${end}}`];
    })
    .join('\n');
}

const READ = ':f :read :value nil => ';

test.each<[string, string, string[], HistoryOptions?]>([
  ['register', 'fail', [`${READ}0`]],
  ['register', 'pass', [`${READ}0`], { initial: 0 }],
  ['counter', 'pass', [`${READ}0`], { model: 'counter' }],
  ['register', 'pass', [':f :write :value [1 2]', `${READ}[1 2]`]],
  ['register', 'fail', [':f :write :value {:a 1}', `${READ}{:a 2}`]],
  ['register', 'pass', [':f :write :value [1 5]', ':f :read :value [2 nil] => [2 nil]']],
  ['cas-register', 'pass', [':f :write :value [1 5]', ':f :cas :value [1 [5 6]]']],
  ['cas-register', 'pass', [':f :write :value [1 5]', ':f :cas :value [1 5 6]']],
  ['cas-register', 'fail', [':f :write :value [1 5]', ':f :cas :value [2 5 6]']],
  ['cas-register', 'fail', [':f :cas :value [5 6]']],
  ['counter', 'pass', [':f :add :value 2', ':f :add :value 3', `${READ}5`]],
  ['kv', 'pass', [':f :append :key "a" :value "x"', ':f :get :key "b" :value nil => ""']],
  ['kv', 'fail', [':f :append :key "a" :value "x"', ':f :get :key "a" :value nil => ""']],
])('uses the %s model, with the verdict %s, for %j', (name, verdict, steps, options = {}) => {
  const { modelName, model, operations } = readHistory('h', sequential(...steps), options);
  expect([modelName, checkLinearizability(model, operations).verdict]).toEqual([name, verdict]);
});

test.each([
  ['', 'h: the history has no client operations'],
  ['name: x', 'h:1: expected a history in EDN, JSON'],
  [`${MAPS[0]}\n${MAPS[1]!.slice(0, -1)}`, 'h:2: invalid EDN: a bracket or string is not closed'],
  [`[${MAPS[0]}\n${MAPS[1]}`, 'h:2: invalid EDN: the history has no closing bracket'],
  [`${MAPS[0]})\n${MAPS[1]}`, 'h:1: invalid EDN: unmatched ")"'],
  [`${MAPS[0]}]`, 'h:1: invalid EDN: unmatched "]"'],
  ['{"process": 1}\n{', 'h:2: invalid JSON'],
  [
    '[{"process": 1}]',
    'h: entry 1: expected a map with the fields "process", "type", "f" and "value"',
  ],
  [MAPS[0]!.replace(':invoke', ':call'), 'h:1: the "type" field must be invoke, ok, fail or info'],
  [MAPS[1]!, 'h:1: process 0 completes "write" without having invoked it'],
  [
    `${MAPS[0]}\n${MAPS[0]}`,
    'h:2: process 0 already has an operation in progress (invoked at h:1)',
  ],
  [`${LOG[0]}\n0 ok`, 'h:2: expected an operation such as'],
  [sequential(':f :txn :value []'), 'the built-in models have no operation "txn"'],
  [sequential(':f :cas :value 1'), 'h:1: the value of a cas operation must be a pair [old new]'],
  [sequential(':f :add :value "1"'), 'h:1: the counter model requires an integer'],
  [sequential(':f :write :value 9007199254740993'), 'h:1: an integer is too large'],
  [sequential(':f :read :value [1 nil] => 3'), 'h:1: a read of key 1 must return [key value]'],
  ...[':f :write :value 3', ':f :cas :value [5 6]', `${READ}[1 5]`].map((odd) => [
    sequential(':f :write :value [1 5]', odd, ':f :write :value [2 6]'),
    'h:3: this operation has no key in its value',
  ]),
  [
    sequential(':f :write :value 1', ':f :read :value [1 nil]', ':f :write :value 2'),
    'h:3: this operation has a key in its value, as in [key value], unlike the one at h:1',
  ],
  [
    sequential(':f :write :key 1 :value 1', ':f :write :kye 1 :value 2'),
    'h:3: this operation has no "key" field',
  ],
  [sequential(':f :write :vaule 1'), 'h:1: the "value" field is missing'],
  [`${MAPS[7]}\n{:process 3 :type :ok :f :read}`, 'h:2: the "value" field is missing'],
])('rejects %j', (text, message) => {
  expect(() => readHistory('h', text)).toThrow(message);
});

test('a damaged file is either read or rejected with an input error', async () => {
  const damage = fc.tuple(
    fc.nat(),
    fc.nat(6),
    fc.string({ unit: fc.constantFrom(...'{}[]()"#:;\\ \n_1'.split('')), maxLength: 3 }),
  );
  await fc.assert(
    fc.property(
      fc.constantFrom(...Object.values(FORMATS)),
      damage,
      (text, [at, length, inserted]) => {
        const from = at % text.length;
        try {
          const { model, operations } = readHistory(
            'h',
            text.slice(0, from) + inserted + text.slice(from + length),
          );
          checkLinearizability(model, operations);
        } catch (error) {
          expect(error).toBeInstanceOf(InputError);
        }
      },
    ),
    { seed: 1, numRuns: scaledTrials(4000) },
  );
});

/** Builds JSON Lines from entries such as `0 invoke write 1`, each with more fields. */
function jsonLines(...entries: readonly (readonly [words: string, more?: object])[]): string {
  const lines = entries.map(([words, more]) => {
    const [process, type, f, value = 'null'] = words.split(' ');
    return JSON.stringify({ process, type, f, value: JSON.parse(value) as unknown, ...more });
  });
  return lines.join('\n');
}

function verdictOf(text: string, options?: HistoryOptions): string {
  const { model, operations } = readHistory('h', text, options);
  return checkLinearizability(model, operations).verdict;
}

describe('the order of entries', () => {
  const ENTRY_WORDS = ['1 invoke read', '1 ok read', '0 invoke write 1', '0 ok write 1'];
  /** A read of nil, and then in the file a write. */
  const withField = (name: string, values: readonly unknown[]) =>
    jsonLines(...ENTRY_WORDS.map((words, i) => [words, { [name]: values[i] }] as const));
  const stamp = (micros: number) => `2024-01-01T00:00:00.000${micros}Z`;

  test.each([
    ['pass', [100, 200, 300, 400]],
    ['fail', [300, 400, 100, 200]],
    ['fail', ['1000', '1100', '900', '950']],
    ['fail', [300, 400, 100, 200].map(stamp)],
    ['pass', [200, 400, 100, 200]],
    ['pass', [100, undefined, 300, null]],
  ])('the verdict is %s for the times %j', (verdict, times) => {
    expect(verdictOf(withField('time', times))).toBe(verdict);
  });

  test('operations that meet at the same time are concurrent in a file that was sorted', () => {
    const late = ['2 invoke write 2', { time: 900 }] as const;
    const times = [100, 200, 200, 300];
    const meeting = ['0 invoke write 1', '0 ok write 1', '1 invoke read', '1 ok read'].map(
      (words, i) => [words, { time: times[i] }] as const,
    );
    expect(verdictOf(jsonLines(...meeting, late))).toBe('fail');
    expect(verdictOf(jsonLines(late, ...meeting))).toBe('pass');
  });

  test('a sorted history says so, and keeps its line numbers', () => {
    const { notes, operations, locate } = readHistory('h', withField('time', [3, 4, 1, 2]));
    expect(notes).toEqual(['Sorted the entries by their "time" fields.']);
    expect(operations.map(({ invokedAt }) => locate(invokedAt))).toEqual(['line 3', 'line 1']);
  });

  test.each([
    ['time', [300, undefined, 100, 200], 'h:2: the "time" field is missing, but'],
    ['time', [300, 'noon', 100, 200], 'h:2: the "time" field must be a number or'],
    ['time', [2, 1, 3, 4], 'h:2: in the order of the "time" fields, process 1 completes'],
    ['index', [2, 3, 0, 1], 'h:3: the "index" is lower than that of an earlier entry'],
    ['key', ['a', 'b', 'a', 'a'], 'h:2: the key is "b", but "a" in the invocation at h:1'],
  ])('rejects the %s fields %j', (name, values, message) => {
    expect(() => readHistory('h', withField(name, values))).toThrow(message);
  });
});

const failedCas = (pair: string, end: string) =>
  `0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :cas ${pair}\n0 :fail :cas ${end}`;

test.each([
  ['[1 2]', 'fail'],
  ['[3 4]', 'pass'],
  ['[1 2] "precondition-failed"', 'fail'],
  ['[1 2] [:precondition-failed "expected 1, but had 3"]', 'fail'],
  ['[1 2]\tCompare failed', 'fail'],
  [':cas-mismatch', 'fail'],
  ['[1 2] :key-does-not-exist', 'fail'],
  ['[1 2]\tconnection refused', 'pass'],
  ['[1 2] :unavailable', 'pass'],
  [':timed-out', 'pass'],
])('a cas that fails with %j is a %s under the mismatch rule', (end, verdict) => {
  const text = failedCas(end.startsWith('[3') ? '[3 4]' : '[1 2]', end);
  expect([verdictOf(text), verdictOf(text, { failedCas: 'mismatch' })]).toEqual(['pass', verdict]);
});

test('a missing key does not contradict a cas that expects the initial value', () => {
  const text = '0 :invoke :cas [nil 2]\n0 :fail :cas [nil 2] :not-found';
  expect(readHistory('h', text, { failedCas: 'mismatch' }).operations).toEqual([]);
});

test.each(['412', '"compare failed: timeout"'])(
  'the mismatch rule rejects the error %s',
  (error) => {
    const text = failedCas('[1 2]', `[1 2] ${error}`);
    expect(verdictOf(text)).toBe('pass');
    expect(() => verdictOf(text, { failedCas: 'mismatch' })).toThrow(
      `h:4: the error ${error} does`,
    );
  },
);

test('names the fields and results that it does not use', () => {
  const text = jsonLines(['0 invoke cas [1,2]', { kye: 'a', index: 0 }], ['0 ok cas false']);
  expect(readHistory('h', text).notes).toEqual([
    'Ignored unknown fields: "kye".',
    expect.stringContaining('differ from their invocations, first at h:2'),
  ]);
  for (const plain of Object.values(FORMATS)) expect(readHistory('h', plain).notes).toEqual([]);
});

describe('rejects 8,000 nested lists', () => {
  const deep = `${'['.repeat(8000)}${']'.repeat(8000)}`;
  test.each([
    ['a JSON value', `{"process": 0, "type": "invoke", "f": "write", "value": ${deep}}`],
    ['a JSON type', `{"process": 0, "type": ${deep}, "f": "write", "value": 1}`],
    ['an EDN key', `{:process 0 :type :invoke :f :write :value 1 :key ${deep}}`],
    ['an EDN entry', `${MAPS[0]}\n${deep}`],
    ['a log line', `0 :invoke :write ${deep}`],
  ])('in %s', (_, text) => {
    expect(() => readHistory('h', text)).toThrow('nested more than 100 levels deep');
  });
});
