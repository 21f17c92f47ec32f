/** Checks that the client operations of a run are linearizable, key by key. */

import { formatTime } from '../../../common/time-format';
import {
  pass,
  PROBLEMS_MAX,
  type RawVerdict,
  reportProblems,
  reportProblem,
} from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import type { Scenario } from '../../../scenario/model/scenario';
import type { EventSink } from '../../../host/base/events';
import { searchHistory, type LinearizabilityResult } from '../../linearizability/check';
import type { Conflict } from '../../linearizability/conflict';
import { type ConflictTimeline, layOutConflict } from '../../linearizability/format-conflict';
import { expiringModel } from '../../linearizability/models/expiring';
import { storeModel } from '../../linearizability/models/store';
import { withWatches } from '../../linearizability/models/watched';
import {
  OperationRecorder,
  OPERATIONS_MAX,
  type RecordedOperation,
} from '../../trackers/operation-recorder';
import { storeBehind } from '../../../plugins/running/attached-store';
import { ClockBounds } from '../../state/clock-bounds';
import { Tally } from '../violations';
import { FORGOTTEN_RETRY, withForgottenRequests } from '../../trackers/forgotten-requests';
import { Proposals } from '../../trackers/proposals';
import { mergeUnobservedWrites } from '../../trackers/unobserved-writes';
import { describeRecorded } from './describe-recorded';
import { expiringHistory, type ExpiryRules, plainHistory, rewrittenKeys } from './expiry-histories';

const CHECK = 'linearizable';
const CAUSES = {
  noOrder: '',
  expiredLate: 'a key outlived its TTL: ',
  expiredEarly: 'a key was gone before its TTL ended: ',
};
type Cause = keyof typeof CAUSES;

type Result = LinearizabilityResult<RecordedOperation>;

/** The search steps for finding out whether a violation concerns only the time of an expiry. */
const DIAGNOSIS_BUDGET = 100_000;

export class LinearizableCheck {
  /** The event listener to attach to the run. */
  readonly recorder: EventSink;
  readonly history: OperationRecorder;
  private readonly proposals = new Proposals();
  private readonly rules: ExpiryRules;
  /** The verdict on the events recorded so far. A search asks for it repeatedly as a run ends. */
  private known: RawVerdict | undefined;

  constructor(
    private readonly scenario: Scenario,
    private readonly options: CheckOptions['linearizable'],
  ) {
    const { recorded, customStore } = scenario.cluster;
    this.history = new OperationRecorder(this.hasConditions);
    this.rules = {
      clocks: new ClockBounds(scenario),
      lastTick: scenario.durationTicks,
      // The shortest TTL in an event is one tick, but a real key can expire within the same tick.
      earlyTicks: recorded === undefined ? 0 : 1,
      // A recording gives only the shortest possible TTL, and a custom store may keep keys longer.
      lateTicks: recorded === undefined && customStore === undefined ? 0 : Infinity,
    };
    const sinks: EventSink[] = [
      withForgottenRequests(this.history, scenario),
      this.rules.clocks,
      this.proposals,
    ];
    this.recorder = {
      kinds: [...new Set(sinks.flatMap(({ kinds }) => kinds))],
      on: (event) => {
        this.known = undefined;
        for (const sink of sinks) if (sink.kinds.includes(event.kind)) sink.on(event);
      },
    };
  }

  verdict(): RawVerdict {
    return (this.known ??= this.computeVerdict());
  }

  private computeVerdict(): RawVerdict {
    const operations = this.history.operations();
    const completed = operations.filter(({ completedAt }) => completedAt !== undefined);
    const isObservation = ({ input }: RecordedOperation) =>
      input.type === 'read' || input.type === 'change';
    const isConditional = (operation: RecordedOperation) =>
      !isObservation(operation) && operation.input.type !== 'put';
    const hasConditions = completed.some(isConditional);
    const checksConditions = hasConditions && this.hasConditions;
    const caveat =
      hasConditions && !checksConditions ? ', if every write is taken as unconditional' : '';
    const tally = new Tally();
    // Unconditional writes alone fit any order.
    if (checksConditions || completed.some(isObservation)) tally.examined = completed.length;
    tally.excuse(FORGOTTEN_RETRY, this.history.forgottenRetries);
    return tally.conclude(this.judge(operations, caveat), 'reads to check');
  }

  private judge(operations: readonly RecordedOperation[], caveat: string): RawVerdict {
    const result = this.check(operations);
    if (result.verdict === 'fail')
      return failure(
        result.conflict,
        this.diagnose(operations, result.conflict),
        this.scenario.tickMicros,
      );
    if (result.verdict === 'unknown') {
      const reason = `the search of ${JSON.stringify(result.keys[0])} ran out of its budget after ${result.steps} steps; raise \`budget\`, or spread the operations over more keys`;
      return reportProblem(CHECK, 'unknown', 'outOfBudget', reason);
    }
    if (this.history.isTruncated) {
      const reason = `only the first ${OPERATIONS_MAX} operations were checked; shorten the run`;
      return reportProblem(CHECK, 'unknown', 'truncated', reason);
    }
    return pass(CHECK, `the history of every key is linearizable${caveat}`);
  }

  /** Returns the timeline of the conflicting operations, or undefined if there is no violation. */
  timeline(): ConflictTimeline<RecordedOperation> | undefined {
    const result = this.check(this.history.operations());
    if (result.verdict !== 'fail') return undefined;
    const { tickMicros } = this.scenario;
    return layOutConflict(
      (each) => describeRecorded(each, tickMicros),
      result.conflict,
      (time) => formatTime(Math.floor(time), tickMicros),
    );
  }

  private get hasConditions(): boolean {
    const { store, customStore, recorded } = this.scenario.cluster;
    if (storeBehind(customStore)?.isAtomic === true) return true;
    // In a recording, each atomic change states its own condition, and all other writes have none.
    return this.options.conditions === true || (store?.atomic === true && recorded === undefined);
  }

  /** Checks each key with the faster `storeModel`, and with `expiringModel` where that is not enough. */
  private check(
    operations: readonly RecordedOperation[],
    rules = this.rules,
    budget = this.options.budget,
  ): Result {
    const { store, recorded, customStore } = this.scenario.cluster;
    const isAtomic = store?.atomic === true && recorded === undefined && customStore === undefined;
    const expiring = new Set<string | undefined>();
    // A longer TTL cannot end during the run, by any clock.
    const { clocks, lastTick, earlyTicks } = rules;
    const ttlTicksMax = clocks.highest(0, lastTick) - clocks.lowest(0, lastTick) + earlyTicks;
    for (const { key, command, ttlTicks } of recorded === undefined ? operations : [])
      if (command !== undefined || (ttlTicks !== undefined && ttlTicks <= ttlTicksMax))
        expiring.add(key);
    const ofExpiringKeys = operations.filter(({ key }) => expiring.has(key));
    const exact = isAtomic ? expiring : rewrittenKeys(ofExpiringKeys);
    const ofPlainKeys = operations.filter(({ key }) => !isAtomic || !expiring.has(key));
    const history = mergeUnobservedWrites(plainHistory(ofPlainKeys, rules));
    const plain = searchHistory(storeModel, history, budget);
    if (plain.verdict === 'fail') return plain;
    const result = searchHistory(
      withWatches(expiringModel((key, before, after) => this.proposals.has(key, before, after))),
      expiringHistory(
        ofExpiringKeys.filter(({ key }) => exact.has(key)),
        rules,
        isAtomic,
      ),
      budget,
    );
    if (result.verdict !== 'fail') return result.verdict === 'pass' ? plain : result;
    const { conflict } = result;
    const [own = [], context = []] = [conflict.operations, conflict.context].map((list) =>
      list.map(({ source }) => source),
    );
    return { ...result, conflict: { ...conflict, operations: own, context } };
  }

  /** Finds out whether the only problem is when the key expired. */
  private diagnose(
    all: readonly RecordedOperation[],
    conflict: Conflict<RecordedOperation>,
  ): Cause {
    const end = conflict.operations.at(-1)!.completedAt!;
    const operations = all
      .filter(({ key, invokedAt }) => key === conflict.key && invokedAt <= end)
      .map((each) => (each.completedAt! <= end ? each : withUnknownOutcome(each)));
    const passesWith = (slack: Partial<ExpiryRules>) =>
      this.check(operations, { ...this.rules, ...slack }, DIAGNOSIS_BUDGET).verdict === 'pass';
    if (!operations.some(({ command, ttlTicks }) => command ?? ttlTicks)) return 'noOrder';
    if (passesWith({ lateTicks: Infinity })) return 'expiredLate';
    return passesWith({ earlyTicks: Infinity }) ? 'expiredEarly' : 'noOrder';
  }
}

function withUnknownOutcome(operation: RecordedOperation): RecordedOperation {
  return { ...operation, output: undefined, result: undefined, completedAt: undefined };
}

function failure(
  { key, operations }: Conflict<RecordedOperation>,
  code: Cause,
  tickMicros?: number,
): RawVerdict {
  const results = operations
    .slice(-PROBLEMS_MAX)
    .map(
      (each) =>
        `${describeRecorded(each, tickMicros)} at ${formatTime(Math.floor(each.completedAt!), tickMicros)}`,
    );
  const more = operations.length - results.length;
  const description = `${CAUSES[code]}no order of the operations on ${JSON.stringify(key)} explains: ${results.join(', ')}${more > 0 ? `, and ${more} earlier` : ''}`;
  const evidence = operations.map(({ event }) => event).reverse();
  return reportProblems(CHECK, 'fail', [{ code, key, description }], evidence);
}
