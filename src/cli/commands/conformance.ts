/** `conformance`: runs the conformance suite on a membership protocol. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import type { Verdict } from '../../history/verdict';
import type { ConformanceCase } from '../../application/conformance/case';
import { CASES } from '../../application/conformance/cases';
import type { CaseResult } from '../../application/conformance/conformance';
import { PROTOCOLS, type Protocols } from '../../membership/protocols';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { command, collectPositionals } from '../flags/command';
import { formatJson } from '../terminal/json';
import { exitCodeOf } from '../../run/result-rules';
import { CLI_NAME } from '../terminal/cli-name';
import { formatFlag, formatPluginFlags } from '../files/scenario-file';
import { parseSeeds } from '../flags/seeds';
import { loadColors, printLine, Progress } from '../terminal/terminal';
import { RESULT_LABELS } from '../terminal/verdict-line';
import { withProtocolFlag } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import type { Scenario } from '../../scenario/model/scenario';
import type { Plugins } from '../../scenario/builder/plugins';
import { pluralize } from '../../common/pluralize';
import { simulated } from '../../run/sources/simulated';
import { wholeRun } from '../../run/sources/source';
import { switchFlag, textFlag } from '../flags/flag-types';
import { driveCommand } from '../runs/drive-command';
import { reportInterruption } from '../runs/interruption';
import { interceptNextSignal, stopIntercepting } from '../../os/exit-hooks';
import { unlessAborted } from '../../run/async/turns';

export const conformance = command({
  name: 'conformance',
  words: '[name]',
  describe: 'Run the conformance suite on a membership protocol',
  flags: conformanceFlags,
  run: conformanceCommand,
});

const SEEDS = '5';
const CONTRACT = 'contract';

function conformanceFlags(flags: Argv) {
  return withProtocolFlag(flags)
    .positional('name', {
      type: 'string',
      describe: 'Name of the protocol to test (default: the one exported by --protocol)',
    } as const)
    .options({
      seeds: textFlag(
        'Seeds to run for each test case: a count such as 50, or a range such as 1..50',
        { default: SEEDS },
      ),
      case: textFlag('Run only the test case with this name (default: all cases)'),
      json: switchFlag('Print the results as one JSON document'),
    })
    .example('$0 conformance swim', 'Test the built-in SWIM protocol')
    .example(
      '$0 conformance --protocol ./mine.ts --seeds 20',
      'Test your own protocol with 20 seeds per case',
    );
}

type Flags = ReturnType<typeof conformanceFlags> extends Argv<infer F> ? F : never;

/** The result of one test case over all seeds. */
interface CaseSummary {
  readonly name: string;
  readonly what: string;
  readonly result: CaseResult['result'];
  readonly runs: number;
  readonly failing: readonly FailingRun[];
  /** Why the case does not apply to the protocol. */
  readonly skipped?: string | undefined;
}

interface FailingRun {
  readonly seed: string;
  readonly result: CaseResult['result'];
  readonly unmet: readonly Verdict[];
  readonly replay: string;
}

async function conformanceCommand(flags: ArgumentsCamelCase<Flags>): Promise<number> {
  const seeds = parseSeeds(flags.seeds);
  const cases = selectCases(flags.case);
  const { protocols, protocol } = await loadPlugins(flags);
  const name = selectProtocol(flags, { protocols, protocol });
  const declared = protocols.get(name)!;
  const { reasonToSkip } = await importSuite();
  const isShown = !flags.json;
  const span = pluralize(seeds.length, 'seed');
  if (isShown)
    printLine(`Conformance of ${name}: ${pluralize(cases.length, 'case')}, ${span} each`);
  const summaries: CaseSummary[] = [];
  const applicable = cases.filter((each) => reasonToSkip(each, declared) === undefined);
  const total = applicable.length * seeds.length;
  const progress = new Progress(total, 'runs', isShown);
  let done = 0;
  const named = flags.name === undefined ? '' : ` ${flags.name}`;
  const suite = `${CLI_NAME} conformance${named}${formatPluginFlags(flags)}`;
  const signal = interceptNextSignal();
  try {
    for (const each of cases) {
      const replay = (seed: string) =>
        `${suite} ${formatFlag('case', each.name)} --seeds ${seed}..${seed}`;
      const failing: FailingRun[] = [];
      const skipped = reasonToSkip(each, declared);
      let runs = 0;
      for (const seed of skipped === undefined ? seeds : []) {
        const found = await unlessAborted([signal], () => runCase(each, name, protocols, seed));
        if (found === undefined) break;
        runs++;
        if (found.result !== 'pass') failing.push({ seed, ...found, replay: replay(seed) });
        await progress.update(++done);
      }
      if (signal.aborted && runs === 0) break;
      summaries.push({ ...summarizeCase(each, runs, failing), skipped });
      if (!isShown) continue;
      printCase(summaries.at(-1)!);
      // One screen has room for one explanation.
      if (
        summaries.find(({ result }) => result === 'fail') === summaries.at(-1) &&
        protocols !== PROTOCOLS &&
        !signal.aborted
      )
        await printCause(
          each,
          name,
          protocols,
          failing.find(({ result }) => result === 'fail')!,
        );
    }
  } finally {
    progress.stop();
    stopIntercepting();
  }
  const signalCode = reportInterruption(signal, done, total);
  if (signalCode !== undefined && done === 0) return signalCode;
  const exitCode = exitCodeOf(summaries.map(({ result }) => result));
  if (flags.json) printLine(formatJson({ protocol: name, seeds: seeds.length, cases: summaries }));
  // Only the whole suite can pass a protocol.
  else if (signalCode === undefined || exitCode !== 0) {
    const chosen = flags.case === undefined ? '' : ` ${formatFlag('case', flags.case)}`;
    await printVerdict(name, summaries, `${suite}${chosen} --seeds ${flags.seeds}`);
  }
  return signalCode ?? exitCode;
}

function selectCases(name: string | undefined): readonly ConformanceCase[] {
  if (name === undefined) return CASES;
  const found = CASES.filter((each) => each.name === name);
  if (found.length > 0) return found;
  const hint = suggestName(
    name,
    CASES.map((each) => each.name),
  );
  throw new InputError('--case', `unknown case ${JSON.stringify(name)}, ${hint}`);
}

/** Returns the protocol named on the command line or, by default, the one from `--protocol`. */
function selectProtocol(
  { name, _: rest }: ArgumentsCamelCase<Flags>,
  { protocols, protocol }: Plugins,
): string {
  const [given, ...more] = collectPositionals(
    name === undefined ? [] : [name],
    rest,
    'conformance',
  );
  if (more.length > 0)
    throw new InputError(CLI_NAME, 'the conformance command accepts only one protocol');
  const names = [...protocols.keys()];
  if (protocol !== undefined) {
    if (given === undefined || given === protocol) return protocol;
    throw new InputError(
      given,
      `this name differs from the protocol loaded by --protocol (${protocol}); omit either the name or the flag`,
    );
  }
  if (given !== undefined && protocols.has(given)) return given;
  const example = `${CLI_NAME} conformance swim`;
  if (given === undefined)
    throw new InputError(CLI_NAME, `no protocol given; see --help, or try ${example}`);
  throw new InputError(given, `unknown protocol: ${suggestName(given, names)}`);
}

/** Imported lazily because it loads the YAML parser. */
function importSuite() {
  return import('../../application/conformance/conformance.js');
}

/**
 * Runs one conformance test case with one seed. The test case fails if a custom protocol violates
 * the rules of the protocol API.
 */
async function runCase(
  each: ConformanceCase,
  name: string,
  protocols: Protocols,
  seed: string,
): Promise<CaseResult> {
  const { CaseChecker, scenarioOfCase } = await importSuite();
  let scenario: Scenario;
  try {
    scenario = scenarioOfCase(each, name, protocols, seed);
  } catch (error) {
    // The protocol's `problem` may reject a large cluster.
    if (each.nodes === 'many' && error instanceof InputError)
      return brokenContract({
        message: `${error.message}; declare the largest cluster as \`maxNodes\``,
      });
    throw error;
  }
  const evaluator = new CaseChecker(scenario);
  const survives = (error: unknown) => error instanceof InputError && protocols !== PROTOCOLS;
  const source = simulated({ scenario, seed }, { survives });
  const { run, error } = await driveCommand(source(wholeRun(evaluator.sinks)));
  return error instanceof InputError ? brokenContract(error) : evaluator.finish(run);
}

function brokenContract({ message }: Pick<Error, 'message'>): CaseResult {
  const broken = { check: CONTRACT, verdict: 'fail', reason: message, evidence: [] } as const;
  return { result: 'fail', unmet: [broken] };
}

function summarizeCase(
  { name, what }: ConformanceCase,
  runs: number,
  failing: readonly FailingRun[],
): CaseSummary {
  const [first] = failing;
  const worst = failing.some(({ result }) => result === 'fail') ? 'fail' : first?.result;
  return { name, what, result: worst ?? 'pass', runs, failing };
}

function printCase({ name, what, result, runs, skipped, failing }: CaseSummary): void {
  if (skipped !== undefined) {
    printLine(`skipped   ${name}: ${skipped}`);
    return;
  }
  const [first] = failing;
  const head = `${RESULT_LABELS[result].padEnd(9)} ${name}: ${what}`;
  if (first === undefined) {
    printLine(escapeControlCharacters(head));
    return;
  }
  const reasons = first.unmet.map(({ check, reason }) => `${check}: ${reason}`).join('; ');
  const share = `${failing.length} of ${runs} runs`;
  printLine(escapeControlCharacters(`${head} (${share}). ${reasons}. Replay: ${first.replay}`));
}

async function printCause(
  each: ConformanceCase,
  name: string,
  protocols: Protocols,
  { seed, unmet }: FailingRun,
): Promise<void> {
  const failed = unmet.find(({ verdict }) => verdict === 'fail')?.check;
  if (failed === undefined || failed === CONTRACT) return;
  const { scenarioOfCase } = await importSuite();
  const { causeOf } = await import('../../search/report/cause.js');
  const scenario = scenarioOfCase(each, name, protocols, seed);
  // The verdict of a rule of `conforms` has the rule's name.
  const check = scenario.expect.some((listed) => listed.check === failed) ? failed : 'conforms';
  for (const line of ['', ...causeOf({ scenario, seed }, { check }), '']) printLine(line);
}

async function printVerdict(
  name: string,
  summaries: readonly CaseSummary[],
  again: string,
): Promise<void> {
  const color = await loadColors();
  const wrong = summaries.filter(({ result }) => result !== 'pass');
  if (wrong.length === 0) {
    const ran = summaries.filter(({ runs }) => runs > 0).length;
    const all = summaries.length === 1 ? 'the case' : `all ${pluralize(ran, 'case')}`;
    const verdict =
      ran === 0 ? `No case applies to ${name}.` : color.green(`${name} passes ${all}.`);
    printLine(`${verdict} Rerun: ${again}`);
    return;
  }
  const words = `${name} fails ${wrong.length} of ${pluralize(summaries.length, 'case')}.`;
  printLine(`${color.red(words)} Replay the first: ${wrong[0]!.failing[0]!.replay}`);
}
