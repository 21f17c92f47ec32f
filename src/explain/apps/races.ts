/** Finds two requests about the same thing that were inside one `await` of a server at once. */

import { timeOf } from '../format/times';
import { formatSource, isInPackage } from '../render/format-source';
import { citedValues } from '../story/cited-values';
import { overlapMark, type PassingRuns } from '../story/passing-runs';
import type { Turn } from '../story/system-trace';
import type { ProgramContext } from './program-steps';

export interface Race {
  readonly turns: readonly [first: Turn, second: Turn];
  readonly text: string;
}

/**
 * Returns the first overlap that no passing run has. A race runs only the usual code, so the lines
 * that ran do not reveal it.
 * @param message the failure's message
 */
export function findRace(
  context: ProgramContext,
  passing: PassingRuns,
  message: string,
): Race | undefined {
  const { trace, describer, nameOf, clients } = context;
  const inputOf = ({ acts }: Turn) => acts.find(({ name }) => name === 'receive')?.message?.bytes;
  const areRivals = (...turns: Race['turns']) => {
    const [first, second] = turns.map(inputOf);
    const steps = turns.map(({ acts }) => ({ values: describer.valuesOf(acts) }));
    const { cited } = citedValues(message, steps);
    const isShared = cited.length > 0 && steps.every(({ values }) => values.has(cited[0]!));
    return isShared || (first !== undefined && first === second);
  };
  for (const turn of trace.turns.values())
    for (const { site, rival } of turn.waits) {
      if (rival === undefined || clients.includes(nameOf(turn.node))) continue;
      if (passing.rarityOf(overlapMark(site)) !== 'unique' || !areRivals(rival, turn)) continue;
      const test = [...turn.branches].findLast((each) => each.kind === 'if' && !isInPackage(each));
      const passed = test && rival.branches.has(test) ? `passed ${formatSource(test)} and ` : '';
      const times = `from ${timeOf(rival.time, context)} and from ${timeOf(turn.time, context)}`;
      const text = `Two requests to ${nameOf(turn.node)} ${passed}waited at ${formatSource(site)} at the same time, ${times}. That happened in no similar run that passed.`;
      return { turns: [rival, turn], text };
    }
  return undefined;
}
