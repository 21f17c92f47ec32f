/** `diff`: shows where two saved runs diverge, the cause, and the consequences. */

import type { Argv } from 'yargs';
import { timedPlanOf } from '../../explain/format/times';
import type { RunRecord } from '../../history/run';
import { RunChecks } from '../../analysis/checks/run-checks';
import { Ancestry } from '../../explain/trace/ancestry';
import { describeCausalChain } from '../../explain/evidence/causal-chain';
import { findCheckpointDivergence } from '../../history/checkpoints';
import { EventTrace } from '../../explain/trace/event-trace';
import { formatRunDiff, type DivergencePoint } from '../../explain/diff/run-diff';
import { OutcomeDiff, type Side } from '../../explain/diff/outcome-diff';
import { differingVerdicts } from '../../explain/diff/verdict-diff';
import { FingerprintTrail } from '../../explain/diff/fingerprint-trail';
import { seededReplay } from '../../history/replay-scenario';
import { formatTitle } from '../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { formatTime } from '../../common/time-format';
import { command, requirePositionals, collectPositionals } from '../flags/command';
import { driveCommand, driveRun, withProgress } from '../runs/drive-command';
import { CLI_NAME } from '../terminal/cli-name';
import { readSavedRunFile } from '../files/saved-run-file';
import { formatCommand, formatPluginFlags } from '../files/scenario-file';
import { printLine, printProse } from '../terminal/terminal';
import { withPluginFlags } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import { type PluginPaths } from '../../scenario/builder/plugins';
import { formatLine } from '../../explain/render/format-explanation';
import type { SeededScenario } from '../../scenario/model/seeding';

export const diff = command({
  name: 'diff',
  words: '[runs..]',
  describe: 'Show where and why two saved runs diverge',
  flags: (flags: Argv) =>
    withPluginFlags(flags)
      .positional('runs', {
        type: 'string',
        array: true,
        describe: 'Two directories written by "run --save"',
      } as const)
      .example('$0 diff saved edited', 'Show the effect of editing the fault plan of a saved run')
      .example('$0 diff seed-1 seed-2', 'Show where runs with two different seeds diverge'),
  run: ({ runs: words, _: rest, ...paths }) => {
    const example = `${CLI_NAME} diff one other`;
    const [a, b, ...more] = requirePositionals(
      collectPositionals(words, rest, 'diff'),
      'run',
      example,
    );
    if (b === undefined || more.length > 0) {
      throw new InputError(
        CLI_NAME,
        `the diff command requires exactly two saved runs, for example: ${example}`,
      );
    }
    return diffCommand(a!, b, paths);
  },
});

/** Compares two saved runs. The exit code is 0 whether or not they differ. */
async function diffCommand(a: string, b: string, paths: PluginPaths): Promise<number> {
  const plugins = await loadPlugins(paths);
  const load = (given: string) => seededReplay(readSavedRunFile(given, plugins).saved);
  const scenarios = { a: load(a), b: load(b) };
  const name = (given: string, { scenario, seed }: SeededScenario) =>
    `${given} (${formatTitle(scenario)}, seed ${seed})`;
  const title = `Comparing A = ${name(a, scenarios.a)} with B = ${name(b, scenarios.b)}`;
  const judged = { a: await runWithChecks(scenarios.a), b: await runWithChecks(scenarios.b) };
  const runs = { a: judged.a.run, b: judged.b.run };
  const again = `Rerun: ${formatCommand('diff', a, b)}${formatPluginFlags(paths)}`;
  if (runs.a.fingerprint === runs.b.fingerprint) {
    printProse(escapeControlCharacters(title));
    printLine(`The runs are identical: ${runs.a.counts.events} events. ${again}`);
    return 0;
  }
  const id = await findFirstDifference(scenarios, runs);
  const consequences = new OutcomeDiff();
  const sides = {
    a: await inspectDivergence('a', scenarios.a, id, consequences),
    b: await inspectDivergence('b', scenarios.b, id, consequences),
  };
  const checks = differingVerdicts(judged.a.finished, judged.b.finished);
  for (const line of formatRunDiff(title, id, sides, consequences, checks)) printLine(line);
  const side = sides.a.event === undefined ? 'b' : 'a';
  const time = formatTime(sides[side].event?.time ?? 0, scenarios[side].scenario.tickMicros);
  printLine(`The runs diverge at event ${id} (${time}). ${again}`);
  return 0;
}

async function runWithChecks(seeded: SeededScenario) {
  const checks = new RunChecks(seeded.scenario);
  const run = await driveRun(seeded, checks.sinks);
  return { run, finished: checks.finish(run) };
}

type Both<T> = Readonly<Record<Side, T>>;

/**
 * Finds the first event at which two runs differ. It repeats both runs and compares their events
 * between the last matching checkpoint and the first mismatching one.
 */
async function findFirstDifference(
  scenarios: Both<SeededScenario>,
  runs: Both<RunRecord>,
): Promise<number> {
  const { same, differs } = findCheckpointDivergence(runs.a.checkPoints, runs.b.checkPoints);
  const after = same?.events ?? 0;
  const upTo = differs?.events ?? Math.max(runs.a.counts.events, runs.b.counts.events);
  const follow = async (seeded: SeededScenario): Promise<FingerprintTrail> => {
    let trail: FingerprintTrail | undefined;
    const source = withProgress(seeded, undefined, (application) => {
      trail = new FingerprintTrail(application.kernel.log.fingerprint, after, upTo);
      application.subscribe(trail);
    });
    await driveCommand(source({ sinks: [], isEnough: () => (trail?.count ?? 0) >= upTo }));
    return trail!;
  };
  return (await follow(scenarios.a)).firstDifference(await follow(scenarios.b));
}

async function inspectDivergence(
  side: Side,
  seeded: SeededScenario,
  id: number,
  consequences: OutcomeDiff,
): Promise<DivergencePoint> {
  const ancestry = new Ancestry(id, 0);
  const run = await driveRun(seeded, [ancestry, consequences.sinkFor(side, id)]);
  const plan = timedPlanOf(run);
  const { event } = ancestry;
  if (event === undefined) return { event, chain: [], plan };
  const trace = new EventTrace(seeded.scenario, ancestry.chain(), { on: () => undefined });
  await driveRun(seeded, [trace], () => trace.isComplete);
  const chain = describeCausalChain(trace.chain, trace.causes, plan).slice(1);
  return { event, chain: chain.map((line) => formatLine(line, plan)), plan };
}
