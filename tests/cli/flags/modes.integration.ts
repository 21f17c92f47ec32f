/**
 * No flag is ignored in silence: in every mode of a command, adding a flag changes what the command
 * prints or writes, if only to a refusal.
 */

import { cpSync, statSync } from 'node:fs';
import { COMMAND_NAMES, loadCommand } from '../../../src/cli/commands/registry';
import { readDeclarations } from '../../../src/cli/flags/declared-flags';
import { lonelyProtocol } from '../../run/lonely-protocol';
import { TempDirectory } from '../../support/cli-program';
import { staleReadIncident } from '../../support/recorded-cluster';
import { runCli } from '../../support/run-cli';

/** The arguments that select each mode. A command without modes has the mode `only`. */
const MODES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  run: { one: 'x.yaml', several: 'x.yaml x.yaml', seeds: 'x.yaml --seeds 2' },
  grade: { scenarios: 'x.conf --seeds 1', log: '--log dbg.log', program: '--program none' },
  log: { only: 'dbg.log' },
  compare: { only: 'x.yaml --vary cluster.nodes=3,4 --seeds 1' },
  search: {
    start: 'x.yaml --seeds 2 --no-shrink',
    resume: '--resume begun.json --no-shrink',
    merge: '--merge begun.json --no-shrink',
  },
  shrink: { scenario: 'x.yaml', saved: 'saved' },
  explain: { scenario: 'x.yaml', saved: 'saved', recordings: 'rec --key cart' },
  view: { scenario: 'x.yaml', saved: 'saved', recordings: 'rec', editor: '' },
  replay: { saved: 'saved', recordings: 'rec' },
  diff: { only: 'saved saved' },
  check: { histories: 'history.edn', recordings: 'rec' },
  init: { only: 'new' },
  validate: { only: 'x.yaml' },
  schema: { only: '' },
  ring: { only: 'x.conf' },
  locate: { only: 'k' },
  conformance: { only: 'swim --seeds 1 --case join' },
};

/** These need a server or a shell, and have their own suites. */
const OTHER_COMMANDS = 'serve cluster proxy kv owners load dump restore salvage fork completion';

/** A valid value of each flag that needs one, unless the command has its own as `COMMAND FLAG`. */
const VALUES: Readonly<Record<string, string>> = {
  against: 'messages',
  at: '1s',
  budget: '1',
  case: 'crash',
  check: 'viewsAgree',
  coverage: 'lcov.info',
  event: '5',
  events: 'events.ndjson',
  'failed-cas': 'mismatch',
  'fault-kinds': 'loss',
  from: '1s',
  'log from': '5',
  grep: 'join',
  initial: '1',
  jobs: '1',
  join: 'n20',
  key: 'other',
  keys: '7',
  leave: 'n1',
  level: 'messages',
  log: 'saved/dbg.log',
  'max-log': '1',
  'max-time': '1h',
  measures: 'messages',
  model: 'counter',
  node: 'n2',
  'only-steps': 'none',
  'operations-csv': 'operations.csv',
  out: 'elsewhere',
  page: 'page.html',
  part: 'membership',
  program: 'other',
  protocol: './protocol.js',
  resume: 'other.json',
  runs: '1',
  'runs-csv': 'runs.csv',
  save: 'kept',
  scenario: 'x.conf',
  seed: '7',
  seeds: '5..6',
  shard: '2/2',
  store: './store.js',
  svg: 'picture.svg',
  template: 'store',
  to: '2s',
  'log to': '5',
  until: '5',
  vary: 'network.loss=1%',
  workers: '1',
};

/** The flags whose effect this test cannot see, as `FLAG` or as `COMMAND MODE FLAG`. */
const UNSEEN = [
  // These end the command before its mode matters.
  ...['help', 'version'],
  // These affect only real time, or the browser.
  ...['jobs', 'workers', 'max-time', 'no-open'],
  // These scenarios have no secrets. secrets.integration.ts tests this.
  'include-secrets',
  // There is nothing to turn off.
  ...[
    'run one no-logs',
    'run several no-logs',
    'run seeds no-logs',
    'view scenario no-logs',
    'explain scenario no-logs',
    'explain recordings no-reruns',
    'search start no-faults',
  ],
  // The directory has no program. grade-program.integration.ts tests these.
  ...['grade program part', 'grade program runs', 'grade program json'],
];

const SCENARIO = `duration: 30s
cluster: { nodes: 3 }
faults: [{ at: 3s, partition: { groups: [[n1], [n2, n3]] } }]
expect: [noFalseRemovals]
`;
const HISTORY = `{:process 0 :type :invoke :f :cas :value [nil 1]}
{:process 0 :type :fail :f :cas :value [nil 1]}
{:process 0 :type :invoke :f :read :value nil}
{:process 0 :type :ok :f :read :value 1}
`;

let inputs: TempDirectory;

beforeAll(async () => {
  // A summary shows how long its run took.
  jest.spyOn(process, 'uptime').mockReturnValue(0);
  inputs = new TempDirectory();
  inputs.write('x.yaml', SCENARIO);
  inputs.write('x.conf', 'MAX_NNB: 3\nCRUD_TEST: CREATE\n');
  inputs.write('history.edn', HISTORY);
  inputs.write('protocol.js', `module.exports = ${lonelyProtocol('')};`);
  const store =
    '{ name: "mute", messages: {}, create: () => ({ onOperation() {}, onMessage() {} }) }';
  inputs.write('store.js', `module.exports = ${store};`);
  staleReadIncident().save(inputs.at('rec'));
  await runCli(inputs, 'x.conf');
  await runCli(inputs, ...'x.yaml --save saved'.split(' '));
  await runCli(
    inputs,
    ...'search x.yaml --seeds 3 --fail-fast --no-shrink --out begun.json'.split(' '),
  );
});

afterAll(() => {
  inputs.remove();
  jest.restoreAllMocks();
});

/** Returns what a command prints, without the commands that it suggests, and the sizes of its files. */
async function outcomeOf(args: readonly string[]): Promise<string> {
  const here = new TempDirectory();
  try {
    for (const name of inputs.list()) cpSync(inputs.at(name), here.at(name), { recursive: true });
    const { code, stdout, stderr } = await runCli(here, ...args);
    const files = here.list().map((name) => `${name} ${statSync(here.at(name)).size}`);
    const text = `${code} ${stdout}${stderr}${files.join(' ')}`;
    return text.replaceAll(/\.\/Application .*/g, '').replaceAll(here.path, '');
  } finally {
    here.remove();
  }
}

/** Adds the flag, or gives it another value. A switch that the arguments have is removed instead. */
function toggled(args: readonly string[], flag: string, value: readonly string[]): string[] {
  const at = args.indexOf(flag);
  if (at < 0) return [...args, flag, ...value];
  return value.length === 0 ? args.toSpliced(at, 1) : args.toSpliced(at + 1, 1, ...value);
}

test('every mode of every command is listed', async () => {
  const others = OTHER_COMMANDS.split(' ');
  for (const name of COMMAND_NAMES.filter((each) => !others.includes(each))) {
    const { modes } = await loadCommand(name);
    const declared = Object.keys(modes?.names ?? { only: '' });
    expect([name, Object.keys(MODES[name] ?? {})]).toEqual([name, declared]);
  }
});

const CASES = Object.entries(MODES).flatMap(([name, modes]) =>
  Object.entries(modes).map(([mode, words]) => [name, mode, words] as const),
);

test.each(CASES)('%s, in the mode %s, applies or refuses each flag', async (name, mode, words) => {
  const args = `${name} ${words} ${name === 'view' ? '--no-open' : ''}`.trim().split(/ +/);
  const plain = await outcomeOf(args);
  expect(await outcomeOf(args)).toBe(plain);
  if (mode !== 'program') expect(plain).toMatch(/^[01] /);
  const ignored: string[] = [];
  for (const { name: flag, takesValue } of readDeclarations(await loadCommand(name)).flags) {
    if (UNSEEN.includes(flag) || UNSEEN.includes(`${name} ${mode} ${flag}`)) continue;
    const value = VALUES[`${name} ${flag}`] ?? VALUES[flag];
    if (takesValue && value === undefined) throw new Error(`add a value for --${flag} to VALUES`);
    const outcome = await outcomeOf(toggled(args, `--${flag}`, takesValue ? [value!] : []));
    if (outcome === plain) ignored.push(flag);
  }
  expect(ignored).toEqual([]);
});

test.each([
  [
    'run x.yaml --seeds 1..1 --fault-kinds loss',
    '--fault-kinds: this flag cannot be used with --seeds; use it with a single run or several scenarios',
  ],
  ['search --merge begun.json --resume x', '--resume: this flag cannot be used with --merge'],
])('%s is refused by name', async (command, message) => {
  expect(await runCli(inputs, ...command.split(' '))).toMatchObject({
    code: 2,
    stdout: '',
    stderr: `${message}\n`,
  });
});
