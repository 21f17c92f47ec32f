/** `diff`: shows where two saved runs diverge, the cause, and the consequences. */

import type { Argv } from 'yargs';
import type { RunRecord } from '../history/run';
import { RunChecks } from '../analysis/checks/run-checks';
import { Ancestry } from '../analysis/explain/ancestry';
import { chainInWords } from '../analysis/explain/chain-words';
import { partingOf } from '../history/check-points';
import { EventTrace } from '../analysis/explain/event-trace';
import { comparison, type SideSeen } from '../analysis/explain/comparison';
import { Consequences, type Side } from '../analysis/explain/consequences';
import { differingVerdicts } from '../analysis/explain/differing-verdicts';
import { FingerprintTrail } from '../analysis/explain/fingerprint-trail';
import { replayScenario } from '../history/replay-scenario';
import { titleOf } from '../analysis/summary/run-summary';
import { InputError, onOneLine } from '../scenario/input-error';
import { momentInWords } from '../scenario/time-words';
import { command, requireWords, wordsOf } from './command';
import { drive, type Story } from './drive';
import { PROGRAM } from './program-name';
import { readKeptRun } from './run-file';
import { commandOn } from './scenario-file';
import { printLine, printProse } from './terminal';

export const diff = command({
  name: 'diff',
  words: '[runs..]',
  describe: 'Show where and why two saved runs diverge',
  flags: (flags: Argv) =>
    flags
      .positional('runs', {
        type: 'string',
        array: true,
        describe: 'Two directories written by run --save',
      } as const)
      .example('$0 diff saved edited', 'Show the effect of editing the fault plan of a saved run')
      .example('$0 diff seed-1 seed-2', 'Show where runs with two different seeds diverge'),
  run: ({ runs: words, _: rest }) => {
    const example = `${PROGRAM} diff one other`;
    const [a, b, ...more] = requireWords(wordsOf(words, rest, 'diff'), 'run', example);
    if (b === undefined || more.length > 0) {
      throw new InputError(PROGRAM, `diff compares two saved runs: ${example}`);
    }
    return diffCommand(a!, b);
  },
});

function storyOf(given: string): Story {
  const { saved } = readKeptRun(given);
  return { scenario: replayScenario(saved), seed: saved.seed };
}

/** Returns exit code 0 whether or not the runs differ. */
async function diffCommand(a: string, b: string): Promise<number> {
  const stories = { a: storyOf(a), b: storyOf(b) };
  const name = (given: string, { scenario, seed }: Story) =>
    `${given} (${titleOf(scenario)}, seed ${seed})`;
  const title = `Comparing A = ${name(a, stories.a)} with B = ${name(b, stories.b)}`;
  const judged = { a: await judge(stories.a), b: await judge(stories.b) };
  const runs = { a: judged.a.run, b: judged.b.run };
  const again = `Rerun: ${commandOn('diff', a, b)}`;
  if (runs.a.fingerprint === runs.b.fingerprint) {
    printProse(onOneLine(title));
    printLine(`The runs are identical: ${runs.a.counts.events} events. ${again}`);
    return 0;
  }
  const id = await firstDifference(stories, runs);
  const consequences = new Consequences();
  const sides = {
    a: await look('a', stories.a, id, consequences),
    b: await look('b', stories.b, id, consequences),
  };
  const checks = differingVerdicts(judged.a.finished, judged.b.finished);
  for (const line of comparison(title, id, sides, consequences, checks)) printLine(line);
  const side = sides.a.event === undefined ? 'b' : 'a';
  const time = momentInWords(sides[side].event?.time ?? 0, stories[side].scenario.tickMicros);
  printLine(`The runs diverge at event ${id} (${time}). ${again}`);
  return 0;
}

async function judge(story: Story) {
  const checks = new RunChecks(story.scenario);
  const run = await drive(story, checks.sinks);
  return { run, finished: checks.finish(run) };
}

type Both<T> = Readonly<Record<Side, T>>;

/**
 * Finds the first differing event by repeating both runs from their last common checkpoint to the
 * next.
 */
async function firstDifference(stories: Both<Story>, runs: Both<RunRecord>): Promise<number> {
  const { same, differs } = partingOf(runs.a.checkPoints, runs.b.checkPoints);
  const after = same?.events ?? 0;
  const upTo = differs?.events ?? Math.max(runs.a.counts.events, runs.b.counts.events);
  const follow = async (story: Story): Promise<FingerprintTrail> => {
    let trail: FingerprintTrail | undefined;
    await drive(
      story,
      ({ simulation }) => [(trail = new FingerprintTrail(simulation.log.fingerprint, after, upTo))],
      () => (trail?.count ?? 0) >= upTo,
    );
    return trail!;
  };
  return (await follow(stories.a)).firstDifference(await follow(stories.b));
}

async function look(
  side: Side,
  story: Story,
  id: number,
  consequences: Consequences,
): Promise<SideSeen> {
  const ancestry = new Ancestry(id, 0);
  const run = await drive(story, [ancestry, consequences.sinkFor(side, id)]);
  const plan = { faults: run.plan.faults, tickMicros: run.scenario.tickMicros };
  const { event } = ancestry;
  if (event === undefined) return { event, chain: [], plan };
  const trace = new EventTrace(ancestry.chain(), { on: () => undefined });
  await drive(story, [trace], () => trace.isComplete);
  const chain = chainInWords(trace.chain, trace.causes, plan).slice(1);
  return { event, chain, plan };
}
