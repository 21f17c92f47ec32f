/** Checks that the client operations of a run are linearizable, key by key. */

import { formatTime } from '../../../common/time-format';
import {
  nothingToCheck,
  pass,
  PROBLEMS_MAX,
  type RawVerdict,
  reportProblems,
} from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import type { Scenario } from '../../../scenario/model/scenario';
import { checkLinearizability } from '../../linearizability/check';
import type { Conflict } from '../../linearizability/conflict';
import { type ConflictTimeline, layOutConflict } from '../../linearizability/format-conflict';
import { storeModel } from '../../linearizability/models/store';
import {
  OperationRecorder,
  OPERATIONS_MAX,
  type RecordedOperation,
} from '../trackers/operation-recorder';
import { earlyExpiryTicks } from './early-expiry';
import { storeBehind } from '../../../node/custom-store/attached-store';

const CHECK = 'linearizable';

export class LinearizableCheck {
  /** The event listener to attach to the run. */
  readonly recorder: OperationRecorder;

  constructor(
    private readonly scenario: Scenario,
    private readonly options: CheckOptions['linearizable'],
  ) {
    // The shortest TTL in an event is one tick, but a real key can expire within the same tick.
    const roundingTicks = scenario.cluster.recorded === undefined ? 0 : 1;
    this.recorder = new OperationRecorder(this.hasConditions, roundingTicks);
  }

  verdict(): RawVerdict {
    const { operations, result } = this.check();
    if (result.verdict === 'fail') return failure(result.conflict);
    if (result.verdict === 'unknown') {
      const reason = `the search of ${JSON.stringify(result.keys[0])} ran out of its budget after ${result.steps} steps; raise \`budget\`, or spread the operations over more keys`;
      return reportProblems(CHECK, 'unknown', [reason], []);
    }
    if (this.recorder.isTruncated) {
      const reason = `only the first ${OPERATIONS_MAX} operations were checked; shorten the run`;
      return reportProblems(CHECK, 'unknown', [reason], []);
    }
    const completed = operations.filter(({ completedAt }) => completedAt !== undefined);
    const isObservation = ({ input }: RecordedOperation) =>
      input.type === 'read' || input.type === 'change';
    const isConditional = (operation: RecordedOperation) =>
      !isObservation(operation) && operation.input.type !== 'put';
    const hasConditions = completed.some(isConditional);
    const checksConditions = hasConditions && this.hasConditions;
    if (!checksConditions && !completed.some(isObservation))
      return nothingToCheck(CHECK, 'reads to check');
    const caveat =
      hasConditions && !checksConditions ? ', if every write is taken as unconditional' : '';
    return pass(CHECK, `the history of every key is linearizable${caveat}`);
  }

  /** Returns the timeline of the conflicting operations, or undefined if there is no violation. */
  timeline(): ConflictTimeline<RecordedOperation> | undefined {
    const { result } = this.check();
    if (result.verdict !== 'fail') return undefined;
    const { tickMicros } = this.scenario;
    return layOutConflict(storeModel, result.conflict, (time) =>
      formatTime(Math.floor(time), tickMicros),
    );
  }

  private get hasConditions(): boolean {
    const { store, customStore, recorded } = this.scenario.cluster;
    if (storeBehind(customStore)?.isAtomic === true) return true;
    // In a recording, each atomic change states its own condition, and all other writes have none.
    return this.options.conditions === true || (store?.atomic === true && recorded === undefined);
  }

  private check() {
    const operations = this.recorder.operations(earlyExpiryTicks(this.scenario));
    return {
      operations,
      result: checkLinearizability(storeModel, operations, { budget: this.options.budget }),
    };
  }
}

function failure({ key, operations }: Conflict<RecordedOperation>): RawVerdict {
  const results = operations
    .slice(-PROBLEMS_MAX)
    .map(
      ({ input, output, completedAt }) =>
        `${storeModel.describe!(input, output)} at tick ${Math.floor(completedAt!)}`,
    );
  const more = operations.length - results.length;
  const reason = `no order of the operations on ${JSON.stringify(key)} explains: ${results.join(', ')}${more > 0 ? `, and ${more} earlier` : ''}`;
  return reportProblems(CHECK, 'fail', [reason], operations.map(({ event }) => event).reverse());
}
