/** `run --seeds`: runs many seeds, then prints the failures grouped by check and the totals. */

import type { Part } from '../scenario/conf';
import { jsonText } from './json';
import { exitCodeOf, type Judgement, shortInWords } from '../experiment/judge';
import { judgedRuns } from './judged-runs';
import { protocolFlag } from './protocol-module';
import { overSeeds, type ScenarioFile } from './scenario-file';
import { SeedTally } from './seed-tally';
import { colours, printLine } from './terminal';

/** Maximum number of failing runs or lost-point entries to report; the rest are only counted. */
export const KEPT_MAX = 10_000;

interface SweepFlags {
  readonly part: Part | undefined;
  readonly protocol: string | undefined;
  readonly quiet: boolean;
  readonly json: boolean;
}

/** Returns the exit code. */
export async function sweep(
  scenarios: readonly ScenarioFile[],
  seeds: readonly string[],
  flags: SweepFlags,
): Promise<number> {
  const colour = await colours();
  const span = `${seeds.length} seed${seeds.length === 1 ? '' : 's'}, ${seeds[0]} to ${seeds.at(-1)}`;
  const names = scenarios.map(({ name }) => name).join(', ');
  if (!flags.quiet && !flags.json) printLine(`${names}: ${span}; no logs are written`);
  const failing: object[] = [];
  const results: Judgement['result'][] = [];
  const firstReplay = { short: '', unknown: '' };
  let firstView: string | undefined;
  let isOfCourse = true;
  const tally = new SeedTally();
  for await (const judged of judgedRuns(scenarios, seeds, flags.part, flags.protocol)) {
    tally.add(judged);
    const { judgement, explain: _, idleSteps: __, view, ...run } = judged;
    const { grade, expected, result } = judgement;
    results.push(result);
    isOfCourse &&= grade !== undefined;
    if (result === 'good') continue;
    if (result === 'short' && firstReplay.short === '') firstView = view;
    firstReplay[result] ||= run.replay;
    if (failing.length < KEPT_MAX) failing.push({ ...run, ...(grade ? { grade } : { expected }) });
  }
  const runs = results.length;
  const countOf = (wanted: Judgement['result']) => results.filter((r) => r === wanted).length;
  const [passed, short, unknown] = [countOf('good'), countOf('short'), countOf('unknown')];
  const all = isOfCourse ? 'earned every point' : 'met the expectations';
  if (!flags.json) for (const line of tally.lines(flags.quiet)) printLine(line);
  if (flags.json) {
    printLine(jsonText({ runs, passed, unknown, failing, idleSteps: tally.idleSteps() }));
  } else if (passed === runs) {
    printLine(`${colour.green(`${allOf(runs)} ${all}.`)} Rerun: ${again(scenarios, seeds, flags)}`);
  } else {
    if (firstView !== undefined && !flags.quiet)
      printLine(`To view the first failure: ${firstView}`);
    const verdict = colour.red(shortInWords(short, unknown, runs));
    printLine(`${verdict} Replay the first: ${firstReplay.short || firstReplay.unknown}`);
  }
  return exitCodeOf(results);
}

/** Returns the subject of a sentence: `The run` or `All 5 runs`. */
export function allOf(runs: number): string {
  return runs === 1 ? 'The run' : `All ${runs} runs`;
}

function again(
  scenarios: readonly ScenarioFile[],
  seeds: readonly string[],
  { part, protocol }: SweepFlags,
): string {
  const files = scenarios.map(({ file }) => file);
  return `${overSeeds('run', files, seeds, part)}${protocolFlag(protocol)}`;
}
