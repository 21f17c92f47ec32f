/** Checks a history for linearizability (Herlihy and Wing, 1990). */

import { InputError } from '../../common/input-error';
import { nearestWord } from '../../common/nearest-word';
import { requireKnownOptions } from '../../common/options';
import { type Conflict, minimizeConflict, refuteLocally } from './conflict';
import type { HistoryOperation, Model } from './model';
import { hasKnownOutcome, Partition } from './partition';
import { append, type Meter } from './search';

/** Options for {@link checkLinearizability}. */
export interface LinearizabilityOptions {
  /**
   * The number of search steps after which the verdict is `unknown`. A step is about one call of
   * the model, so the verdict does not depend on the speed of the machine. Defaults to 20 million
   * plus 200 per operation. Minimizing a conflict may take as many steps again.
   */
  readonly budget?: number | undefined;
}

/** The result of {@link checkLinearizability}. `steps` is the number of search steps used. */
export type LinearizabilityResult<Operation = HistoryOperation> =
  | { readonly verdict: 'pass'; readonly steps: number }
  | { readonly verdict: 'fail'; readonly steps: number; readonly conflict: Conflict<Operation> }
  | {
      readonly verdict: 'unknown';
      readonly steps: number;
      /** The keys for which the budget ran out, or all keys if no operation has completed. */
      readonly keys: readonly (string | undefined)[];
    };

const BUDGET = { base: 20_000_000, perOperation: 200 };
/** The step limits for each key in the first round: per operation, and without progress. */
const FIRST_ROUND = { perOperation: 256, stalled: 50_000 };
const ROUND_GROWTH = 4;
/** The optional fields of an operation that affect the verdict. */
const OPTIONAL_FIELDS = ['key', 'output', 'completedAt'];
const MODEL_KEYS = ['initial', 'step', 'describe', 'isReadOnly', 'footprint', 'usefulStates'];

/**
 * Checks whether the operations can be ordered so that the model accepts every output, and no
 * operation comes before one that completed before it was invoked. Without a completed operation,
 * the verdict is `unknown`.
 * @throws InputError if the model, an option or a field of an operation is invalid
 */
export function checkLinearizability<
  State,
  Input,
  Output,
  Operation extends HistoryOperation<Input, Output>,
>(
  model: Model<State, Input, Output>,
  operations: readonly Operation[],
  options: LinearizabilityOptions = {},
): LinearizabilityResult<Operation> {
  requireKnownOptions('checkLinearizability', options, ['budget']);
  validate(model, operations, options.budget);
  rejectMisnamedFields(operations);
  if (operations.some(hasKnownOutcome)) return searchHistory(model, operations, options.budget);
  return { verdict: 'unknown', steps: 0, keys: [...new Set(operations.map(({ key }) => key))] };
}

/** Like `checkLinearizability`, for a valid part of a history, which passes if it is empty. */
export function searchHistory<
  State,
  Input,
  Output,
  Operation extends HistoryOperation<Input, Output>,
>(
  model: Model<State, Input, Output>,
  operations: readonly Operation[],
  budget = BUDGET.base + BUDGET.perOperation * operations.length,
): LinearizabilityResult<Operation> {
  const meter: Meter = { steps: 0 };
  const undecided = new Map<string | undefined, Operation[]>();
  for (const operation of operations) append(undecided, operation.key, operation);
  // Search the keys in rounds with growing step limits, so that a hard key cannot hide a violation on another.
  for (let scale = 1; undecided.size > 0; scale *= ROUND_GROWTH) {
    for (const [key, ofKey] of undecided) {
      if (meter.steps >= budget)
        return { verdict: 'unknown', steps: meter.steps, keys: [...undecided.keys()] };
      const allowance = () =>
        Math.min(scale * FIRST_ROUND.perOperation * ofKey.length, budget - meter.steps);
      const partition = new Partition(model, ofKey, meter);
      const completed = partition.completed();
      const search = (isGreedy: boolean) =>
        partition.search(completed, {
          steps: allowance(),
          stalledSteps: scale * FIRST_ROUND.stalled,
          isGreedy,
        });
      const result = search(false);
      const mayGuess = result.verdict === 'unknown' && !ofKey.every(hasKnownOutcome);
      if (result.verdict === 'pass' || (mayGuess && search(true).verdict === 'pass')) {
        undecided.delete(key);
        continue;
      }
      const { verdict, stuckAt } = result;
      const refutation =
        refuteLocally(partition, stuckAt, allowance()) ??
        (verdict === 'fail' ? { refuted: completed, stuckAt } : undefined);
      if (refutation === undefined) continue;
      const conflict = minimizeConflict(partition, refutation, budget) as Conflict<Operation>;
      return { verdict: 'fail', steps: meter.steps, conflict };
    }
  }
  return { verdict: 'pass', steps: meter.steps };
}

function validate(
  model: Partial<Model<unknown, unknown>>,
  operations: readonly HistoryOperation[],
  budget = Infinity,
): void {
  if (model.initial === undefined || typeof model.step !== 'function')
    throw new InputError(
      'model',
      'needs an `initial` state other than undefined, and a `step` function',
    );
  requireKnownOptions('model', model, MODEL_KEYS);
  if (!(budget >= 1)) throw new InputError('budget', `must be at least 1, but is ${budget}`);
  for (const [i, { invokedAt, completedAt = Infinity }] of operations.entries()) {
    if (!Number.isFinite(invokedAt))
      throw new InputError(`operations[${i}].invokedAt`, 'must be a finite number');
    if (typeof completedAt !== 'number' || !(completedAt >= invokedAt)) {
      throw new InputError(
        `operations[${i}].completedAt`,
        'must be a number no less than invokedAt, or undefined if the outcome is unknown',
      );
    }
  }
}

/**
 * Operations may have fields of their own, but an optional field under another name would change
 * the verdict. In particular, any history without `completedAt` is linearizable.
 */
function rejectMisnamedFields(operations: readonly HistoryOperation[]): void {
  const unused = rejectLookalikes(operations, OPTIONAL_FIELDS);
  const unchecked = operations.filter(
    (each) => each.output !== undefined && !('completedAt' in each),
  );
  rejectLookalikes(unchecked, ['completedAt']);
  if (unused.includes('completedAt') && operations.some(({ output }) => output !== undefined))
    throw new InputError(
      'operations',
      'none has `completedAt`, so no output would be checked; set it to the time of the response',
    );
}

/** Returns the fields that no operation has. Throws if another field resembles one of them. */
function rejectLookalikes(operations: readonly HistoryOperation[], fields: string[]): string[] {
  const names = new Set<string>();
  for (const operation of operations) for (const name in operation) names.add(name);
  const unused = fields.filter((name) => !names.has(name));
  for (const name of names) {
    const meant = name === 'input' ? undefined : nearestWord(name, unused);
    if (meant !== undefined)
      throw new InputError('operations', `unknown field "${name}", did you mean ${meant}?`);
  }
  return unused;
}
