/** Says in one sentence what an event did, and why if the run's events show it. */

import { describeEvent } from '../../explain/format/describe-event';
import { describeFault } from '../../explain/format/describe-fault';
import { renamerOf, withHostNames } from '../../explain/format/host-names';
import { timedPlanOf } from '../../explain/times';
import { sectionOf } from '../../explain/types';
import type { SimulationEvent } from '../../history/event';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import { drive } from '../../run/drive';
import { analyze, type Source } from '../../run/sources/source';
import { stored } from '../../run/sources/stored';
import type { Step, Task } from '../../run/task';
import { hasUserCode } from '../../scenario/model/under-test';
import { explainOneEvent } from './failures';
import { KeyMoves } from './key-moves';
import type { Narration } from './protocol';

/** The kinds of event for which `explain` gives a reason. */
const EXPLAINED = ['suspected', 'removed', 'completed', 'answered', 'hinted'];
/** The kinds of event in which a node takes in news about a member. */
const LEARNED = ['aliveAgain', 'joined', 'returned', 'left'];

/** The number of steps of a rerun after which the worker looks for other requests. */
const SLICE_STEPS = 10;

export class Narrator {
  private moves: KeyMoves | undefined;

  /** @param live simulates the run again; undefined for a recording */
  constructor(
    private readonly history: History,
    private readonly run: RunRecord,
    private readonly live: Source | undefined,
  ) {}

  /** Returns the sentence, with the cause if finding it takes no rerun. */
  tell(index: number): Narration {
    const event = this.history.at(index)!;
    return { event: index, what: this.describe(event), why: this.causeOf(event) };
  }

  /** Returns the reason that `explain` gives, if any. It yields between slices of the rerun. */
  *explain(index: number): Generator<void, string> {
    const { history, run, live } = this;
    // The explanation of an event in the user's code is a list of steps, and takes several reruns.
    if (live === undefined || hasUserCode(run.scenario)) return '';
    if (!EXPLAINED.includes(history.at(index)!.kind)) return '';
    const source = stored(history, { ...run, omitsIds: true }, live);
    const task = analyze(source, explainOneEvent(run, index + 1));
    let next = task.next();
    while (next.done !== true) {
      yield;
      next = drive(sliceOf(task, next));
    }
    return sectionOf(next.value, 'headline')?.why ?? '';
  }

  private describe(event: SimulationEvent): string {
    const { scenario, plan } = this.run;
    const step = plan.faults.find(({ id }) => event.kind === 'changed' && id === event.step);
    if (step !== undefined) {
      const fault = renamerOf(scenario)(describeFault(step, scenario.tickMicros));
      // Only the description of a heal is a clause.
      return 'heal' in step ? fault : `a step took effect: ${fault}`;
    }
    const style = { ...timedPlanOf(this.run), omitsIds: true };
    return describeEvent(withHostNames(event, scenario), style);
  }

  private causeOf(event: SimulationEvent): string {
    const { history, run } = this;
    if (event.kind === 'copied' || event.kind === 'handedOff')
      return (this.moves ??= new KeyMoves(history, run.scenario)).explain(event.id - 1);
    const cause = history.at(event.cause - 1);
    if (!LEARNED.includes(event.kind) || cause?.kind !== 'delivered') return '';
    return `It learned this from ${cause.from}'s ${cause.type} message.`;
  }
}

/** Continues a task for a few steps, and returns where it has stopped. */
function* sliceOf<T>(task: Task<T>, from: IteratorResult<Step, T>): Task<IteratorResult<Step, T>> {
  let next = from;
  for (let steps = 0; steps < SLICE_STEPS && next.done !== true; steps++) {
    let result: unknown;
    try {
      result = yield next.value;
    } catch (error) {
      next = task.throw(error);
      continue;
    }
    next = task.next(result);
  }
  return next;
}
