/** Reads a history that another tool recorded, as input for the linearizability checker. */

import type { HistoryOperation, Model } from '../../analysis/linearizability/model';
import { formatValue } from '../../analysis/linearizability/models/values';
import { valueKey } from '../../analysis/linearizability/value-key';
import { formatChoices, InputError, quoteInput } from '../../common/input-error';
import { type Call, isRead, pairEntries } from './calls';
import { parseEntries } from './entries';
import { FILE_MODELS, type FileModel, isPair, MODEL_NAMES, type ModelName } from './file-models';

export interface HistoryFile {
  readonly modelName: ModelName;
  readonly model: Model<unknown, unknown>;
  /** The operations that succeeded or may have. Failed operations had no effect. */
  readonly operations: readonly HistoryOperation[];
  /** Describes where the call or response with this time is in the file. */
  readonly locate: (time: number) => string;
}

export interface HistoryOptions {
  /** By default, the first model that has all of the history's operations. */
  readonly model?: ModelName | undefined;
  /** The initial value of every key, if it differs from the model's default. */
  readonly initial?: unknown;
}

/**
 * Parses a history. The order of its entries is their order in time.
 * @throws InputError if the text is not a history that a built-in model can check
 */
export function readHistory(file: string, text: string, options: HistoryOptions = {}): HistoryFile {
  const entries = parseEntries(file, text);
  const paired = pairEntries(file, entries);
  if (paired.length === 0) throw new InputError(file, 'the history has no client operations');
  const calls = hasKeyedValues(paired) ? paired.map(splitKeyedValue) : paired;
  const modelName = chooseModel(calls, options.model);
  const { create, operations: translations }: FileModel = FILE_MODELS[modelName];
  const operations = calls
    .filter(({ outcome }) => outcome !== 'fail')
    .map(({ place, process, f, key, argument, result, invokedAt, completedAt }) => ({
      key: key === undefined || typeof key === 'string' ? key : valueKey(key),
      client: `process ${process}`,
      ...translations[f]!(argument, result, place),
      invokedAt,
      completedAt,
    }));
  const hasLines = entries[0]!.line !== entries.at(-1)!.line;
  const locate = (time: number) =>
    hasLines ? `line ${entries[time]!.line!}` : `entry ${time + 1}`;
  return { modelName, model: create(options.initial), operations, locate };
}

/** Whether every value has the form `[key value]`, as in Jepsen's tests of independent keys. */
function hasKeyedValues(calls: readonly Call[]): boolean {
  return calls.every(
    ({ f, key, argument }) =>
      key === undefined && isPair(argument) && (f !== 'cas' || isPair(argument[1])),
  );
}

function splitKeyedValue(call: Call): Call {
  const { place, f, outcome, result } = call;
  const [key, argument] = call.argument as readonly unknown[];
  if (outcome !== 'ok' || !isRead(f)) return { ...call, key, argument };
  if (isPair(result) && valueKey(result[0]) === valueKey(key))
    return { ...call, key, argument, result: result[1] };
  throw new InputError(
    place,
    `a read of key ${formatValue(key)} must return [key value], but returned ${formatValue(result)}`,
  );
}

/** Returns the requested model, or else the first that has every operation of the history. */
function chooseModel(calls: readonly Call[], requested: ModelName | undefined): ModelName {
  let candidates = requested === undefined ? MODEL_NAMES : [requested];
  for (const { f, place } of calls) {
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
