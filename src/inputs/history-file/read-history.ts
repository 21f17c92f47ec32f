/** Reads a history that another tool recorded, as input for the linearizability checker. */

import type { HistoryOperation, Model } from '../../analysis/linearizability/model';
import { valueKey } from '../../analysis/linearizability/value-key';
import { InputError, quoteInput } from '../../common/input-error';
import { formatChoices } from '../../common/join-with-and';
import { type Call, pairEntries } from './calls';
import { clientEntries } from './client-entries';
import { parseEntries } from './entries';
import { isFailedCas, isMismatch } from './failed-cas';
import { FILE_MODELS, type FileModel, MODEL_NAMES, type ModelName } from './file-models';
import { withKeys } from './keys';
import { orderEntries } from './time-order';
import { describeUnknownFields, describeUnusedResults } from './unused-input';

/** What a failed cas means: nothing, as in Jepsen, or a value other than `old`, as in Porcupine. */
export const FAILED_CAS_RULES = ['ignore', 'mismatch'] as const;

export interface HistoryFile {
  readonly modelName: ModelName;
  readonly model: Model<unknown, unknown>;
  /** The operations that succeeded or may have, and the failed comparisons that are checked. */
  readonly operations: readonly HistoryOperation[];
  /** Describes where the call or response with this time is in the file. */
  readonly locate: (time: number) => string;
  /** A sentence for each way in which the file was reordered or partly ignored. */
  readonly notes: readonly string[];
  /** The number of failed cas operations that the `mismatch` rule might check. */
  readonly failedCas: number;
  /** Whether some checked result depends on the order of the operations. */
  readonly hasObservation: boolean;
}

export interface HistoryOptions {
  /** By default, the first model that has all of the history's operations. */
  readonly model?: ModelName | undefined;
  /** The initial value of every key, if it differs from the model's default. */
  readonly initial?: unknown;
  /** Default: `ignore`. */
  readonly failedCas?: (typeof FAILED_CAS_RULES)[number] | undefined;
}

/**
 * Parses a history.
 * @throws InputError if the text is not a history that a built-in model can check
 */
export function readHistory(file: string, text: string, options: HistoryOptions = {}): HistoryFile {
  const parsed = parseEntries(file, text);
  const ordered = orderEntries(clientEntries(file, parsed));
  const { timeline, wasSorted } = ordered;
  const paired = pairEntries(ordered);
  if (paired.length === 0) throw new InputError(file, 'the history has no client operations');
  const calls = withKeys(paired);
  const modelName = chooseModel(calls, options.model);
  const { create, operations: translations }: FileModel = FILE_MODELS[modelName];
  const model = create(options.initial);
  const isChecked = (call: Call) =>
    options.failedCas === 'mismatch' && isFailedCas(call) && isMismatch(call, model.initial);
  const times = new Map(timeline.map((entry, time) => [entry, time]));
  const checked = calls.filter((call) => call.completion?.type !== 'fail' || isChecked(call));
  const operations = checked.map(({ invocation, completion, key, argument, result }) => ({
    key: key === undefined || typeof key === 'string' ? key : valueKey(key),
    client: `process ${invocation.process}`,
    ...translations[invocation.f]!(argument, result, invocation.place),
    ...(completion?.type === 'fail' ? { output: false } : {}),
    invokedAt: times.get(invocation)!,
    completedAt:
      completion === undefined || completion.type === 'info' ? undefined : times.get(completion),
  }));
  const hasLines = parsed[0]!.line !== parsed.at(-1)!.line;
  const locate = (time: number) =>
    hasLines ? `line ${timeline[time]!.line!}` : `entry ${timeline[time]!.number}`;
  const notes = [
    ...(wasSorted ? ['Sorted the entries by their "time" fields.'] : []),
    ...describeUnknownFields(timeline),
    ...describeUnusedResults(paired),
  ];
  const failedCas = calls.filter(isFailedCas).length;
  const succeeded = calls.filter(({ completion }) => completion?.type === 'ok');
  // Unconditional writes alone fit any order.
  const hasObservation =
    succeeded.some(({ invocation }) => ['read', 'get', 'cas'].includes(invocation.f)) ||
    (succeeded.length > 0 && checked.some(isFailedCas));
  return { modelName, model, operations, locate, notes, failedCas, hasObservation };
}

/** Returns the requested model, or else the first that has every operation of the history. */
function chooseModel(calls: readonly Call[], requested: ModelName | undefined): ModelName {
  let candidates = requested === undefined ? MODEL_NAMES : [requested];
  for (const { invocation } of calls) {
    const { f, place } = invocation;
    const matching = candidates.filter((name) => Object.hasOwn(FILE_MODELS[name].operations, f));
    if (matching.length === 0) {
      const known = new Set(
        candidates.flatMap((name) => Object.keys(FILE_MODELS[name].operations)),
      );
      const models =
        candidates === MODEL_NAMES
          ? 'the built-in models have'
          : `the ${formatChoices(candidates)} model has`;
      throw new InputError(
        place,
        `${models} no operation ${quoteInput(f)}, only ${formatChoices([...known])}; for other objects, call checkLinearizability with your own model`,
      );
    }
    candidates = matching;
  }
  return candidates[0]!;
}
