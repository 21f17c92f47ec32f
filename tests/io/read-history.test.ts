import fc from 'fast-check';
import { checkLinearizability } from '../../src/analysis/linearizability/check';
import { InputError } from '../../src/common/input-error';
import { type HistoryOptions, readHistory } from '../../src/io/history-file/read-history';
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
  [sequential(':f :write :vaule 1'), 'h:1: the "value" field is missing'],
  [`${MAPS[7]}\n{:process 3 :type :ok :f :read}`, 'h:2: the "value" field is missing'],
])('rejects %j', (text, message) => {
  expect(() => readHistory('h', text)).toThrow(message);
});

test('a damaged file is either read or rejected with an input error', () => {
  const damage = fc.tuple(
    fc.nat(),
    fc.nat(6),
    fc.string({ unit: fc.constantFrom(...'{}[]()"#:;\\ \n_1'.split('')), maxLength: 3 }),
  );
  fc.assert(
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
