/** `conformance`: runs the conformance suite on a membership protocol. */

import type { ArgumentsCamelCase, Argv } from 'yargs';
import type { Verdict } from '../history/verdict';
import type { Case } from '../experiment/conformance/case';
import { CASES } from '../experiment/conformance/cases';
import type { CaseResult } from '../experiment/conformance/conformance';
import { PROTOCOLS, type Protocols } from '../node/membership/protocols';
import { InputError, onOneLine } from '../scenario/input-error';
import { hintOf } from '../scenario/nearest-word';
import { advance } from './advance';
import { beginRun } from './begin-run';
import { command, wordsOf } from './command';
import { jsonText } from './json';
import { exitCodeOf } from '../experiment/judge';
import { PROGRAM } from './program-name';
import { protocolFlag, protocolsFrom, withProtocolFlag } from './protocol-module';
import { flagOf } from './scenario-file';
import { readSeeds } from './seeds';
import { breathe, colours, printLine, Progress } from './terminal';
import { RESULT_LABELS } from './verdict-line';

export const conformance = command({
  name: 'conformance',
  words: '[name]',
  describe: 'Run the conformance suite on a membership protocol',
  flags: conformanceFlags,
  run: conformanceCommand,
});

const SEEDS = '5';

function conformanceFlags(flags: Argv) {
  return withProtocolFlag(flags)
    .positional('name', {
      type: 'string',
      describe: 'Name of the protocol to test (default: the one exported by --protocol)',
    } as const)
    .option('seeds', {
      type: 'string',
      requiresArg: true,
      default: SEEDS,
      describe: 'Seeds to run for each test case: a count such as 50, or a range such as 1..50',
    } as const)
    .option('case', {
      type: 'string',
      requiresArg: true,
      describe: 'Name of the only test case to run (default: all cases)',
    } as const)
    .option('json', {
      type: 'boolean',
      default: false,
      describe: 'Print the results as one JSON document',
    } as const)
    .example('$0 conformance swim', 'Test the built-in SWIM protocol')
    .example(
      '$0 conformance --protocol ./mine.js --seeds 20',
      'Test your own protocol with 20 seeds per case',
    );
}

type Flags = ReturnType<typeof conformanceFlags> extends Argv<infer F> ? F : never;

/** The result of one test case over all seeds. */
interface Summed {
  readonly name: string;
  readonly what: string;
  readonly result: CaseResult['result'];
  readonly runs: number;
  readonly failing: readonly Failing[];
}

interface Failing {
  readonly seed: string;
  readonly result: CaseResult['result'];
  readonly unmet: readonly Verdict[];
  readonly replay: string;
}

const JUDGED = { pass: 'good', fail: 'short', unknown: 'unknown' } as const;

async function conformanceCommand(flags: ArgumentsCamelCase<Flags>): Promise<number> {
  const seeds = readSeeds(flags.seeds);
  const cases = casesOf(flags.case);
  const protocols = await protocolsFrom(flags.protocol);
  const name = nameOf(flags, protocols);
  const isShown = !flags.json;
  const span = `${seeds.length} seed${seeds.length === 1 ? '' : 's'}`;
  if (isShown) printLine(`Conformance of ${name}: ${count(cases.length)}, ${span} each`);
  const summed: Summed[] = [];
  const progress = new Progress(cases.length * seeds.length, 'runs', isShown);
  const named = flags.name === undefined ? '' : ` ${flags.name}`;
  const suite = `${PROGRAM} conformance${named}${protocolFlag(flags.protocol)}`;
  try {
    for (const each of cases) {
      const replay = (seed: string) =>
        `${suite} ${flagOf('case', each.name)} --seeds ${seed}..${seed}`;
      const failing: Failing[] = [];
      for (const [i, seed] of seeds.entries()) {
        const found = await caseRun(each, name, protocols, seed);
        if (found.result !== 'pass') failing.push({ seed, ...found, replay: replay(seed) });
        await progress.update(summed.length * seeds.length + i + 1);
        await breathe();
      }
      summed.push(sumOf(each, seeds.length, failing));
      if (isShown) printCase(summed.at(-1)!);
    }
  } finally {
    progress.stop();
  }
  if (flags.json) printLine(jsonText({ protocol: name, seeds: seeds.length, cases: summed }));
  else {
    const chosen = flags.case === undefined ? '' : ` ${flagOf('case', flags.case)}`;
    await printVerdict(name, summed, `${suite}${chosen} --seeds ${flags.seeds}`);
  }
  return exitCodeOf(summed.map(({ result }) => JUDGED[result]));
}

function casesOf(name: string | undefined): readonly Case[] {
  if (name === undefined) return CASES;
  const found = CASES.filter((each) => each.name === name);
  if (found.length > 0) return found;
  const hint = hintOf(
    name,
    CASES.map((each) => each.name),
  );
  throw new InputError('--case', `unknown case ${JSON.stringify(name)}, ${hint}`);
}

/** Returns the protocol named on the command line or, by default, the one from `--protocol`. */
function nameOf(
  { name, protocol, _: rest }: ArgumentsCamelCase<Flags>,
  protocols: Protocols,
): string {
  const [given, ...more] = wordsOf(name === undefined ? [] : [name], rest, 'conformance');
  if (more.length > 0) throw new InputError(PROGRAM, 'conformance takes one protocol at a time');
  const names = [...protocols.keys()];
  if (given === undefined && protocol !== undefined) return names.at(-1)!;
  if (given !== undefined && protocols.has(given)) return given;
  const example = `${PROGRAM} conformance swim`;
  if (given === undefined)
    throw new InputError(PROGRAM, `no protocol given; see --help, or try ${example}`);
  throw new InputError(given, `unknown protocol: ${hintOf(given, names)}`);
}

/**
 * Runs one case with one seed. A custom protocol that violates the protocol contract fails the
 * case.
 */
async function caseRun(
  each: Case,
  name: string,
  protocols: Protocols,
  seed: string,
): Promise<CaseResult> {
  // Imported lazily because it loads the YAML parser.
  const { CaseJudge, scenarioOfCase } = await import('../experiment/conformance/conformance.js');
  const scenario = scenarioOfCase(each, name, protocols, seed);
  const judge = new CaseJudge(each, scenario);
  const application = await beginRun(scenario, seed, judge.sinks);
  try {
    await advance(application);
  } catch (error) {
    if (!(error instanceof InputError) || protocols === PROTOCOLS) throw error;
    const reason = error.message;
    const broken = { check: 'contract', verdict: 'fail', reason, evidence: [] } as const;
    return { result: 'fail', unmet: [broken] };
  }
  return judge.finish(application.run());
}

function sumOf({ name, what }: Case, runs: number, failing: readonly Failing[]): Summed {
  const [first] = failing;
  const worst = failing.some(({ result }) => result === 'fail') ? 'fail' : first?.result;
  return { name, what, result: worst ?? 'pass', runs, failing };
}

function printCase({ name, what, result, runs, failing }: Summed): void {
  const [first] = failing;
  const head = `${RESULT_LABELS[result].padEnd(9)} ${name}: ${what}`;
  if (first === undefined) {
    printLine(onOneLine(head));
    return;
  }
  const reasons = first.unmet.map(({ check, reason }) => `${check}: ${reason}`).join('; ');
  const share = `${failing.length} of ${runs} runs`;
  printLine(onOneLine(`${head} (${share}). ${reasons}. Replay: ${first.replay}`));
}

async function printVerdict(name: string, summed: readonly Summed[], again: string): Promise<void> {
  const colour = await colours();
  const wrong = summed.filter(({ result }) => result !== 'pass');
  if (wrong.length === 0) {
    const all = summed.length === 1 ? 'the case' : `all ${count(summed.length)}`;
    printLine(`${colour.green(`${name} passes ${all}.`)} Rerun: ${again}`);
    return;
  }
  const words = `${name} fails ${wrong.length} of ${count(summed.length)}.`;
  printLine(`${colour.red(words)} Replay the first: ${wrong[0]!.failing[0]!.replay}`);
}

function count(cases: number): string {
  return `${cases} case${cases === 1 ? '' : 's'}`;
}
