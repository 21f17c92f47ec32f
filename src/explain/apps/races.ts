/** Finds two requests about the same thing that were inside one `await` of a server at once. */

import { pluralize } from '../../common/pluralize';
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
 * Finds the first `await` at which requests overlap in no passing run. A race runs only the usual
 * code, so the lines that ran do not reveal it. Nothing shows which of its overlaps did harm, so this
 * returns the one nearest to the failure.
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
  const overlaps = [...trace.turns.values()].flatMap((turn) =>
    turn.waits.flatMap(({ site, rival }) => {
      if (rival === undefined || clients.includes(nameOf(turn.node))) return [];
      const mark = overlapMark(site);
      const isSuspect = passing.rarityOf(mark) === 'unique' && areRivals(rival, turn);
      return isSuspect ? { turn, rival, site, mark } : [];
    }),
  );
  const alike = overlaps.filter(({ mark }) => mark === overlaps[0]!.mark);
  if (alike.length === 0) return undefined;
  const { turn, rival, site } = alike.at(-1)!;
  const test = [...turn.branches].findLast((each) => each.kind === 'if' && !isInPackage(each));
  const passed = test && rival.branches.has(test) ? `passed ${formatSource(test)} and ` : '';
  const times = `from ${timeOf(rival.time, context)} and from ${timeOf(turn.time, context)}`;
  const sentences = [
    `Two requests to ${nameOf(turn.node)} ${passed}waited at ${formatSource(site)} at the same time, ${times}.`,
    ...(alike.length > 1 ? [`That is the last of ${alike.length} such overlaps.`] : []),
    `An overlap can be harmless, but ${pluralize(passing.count, 'similar run')} that passed had none.`,
  ];
  return { turns: [rival, turn], text: sentences.join(' ') };
}
