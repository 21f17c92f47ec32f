/** Records the calls of one process, and judges them when it exits. */

import { checkLinearizability } from '../../analysis/linearizability/check';
import { summarizeConflict, TOO_HARD } from '../../analysis/linearizability/format-conflict';
import type { HistoryOperation, Model } from '../../analysis/linearizability/model';
import { registerModel } from '../../analysis/linearizability/models/register';

/** What a call asks for. Without a model, it is a write if it has a `value`, and otherwise a read. */
export interface CallInput {
  /** The object that the call accesses. Each key is checked separately. */
  readonly key?: string | number | undefined;
  readonly value?: unknown;
}

/**
 * Runs `work` as one call, and returns its result. If `work` throws, the call may or may not have
 * taken effect, and the result is undefined.
 */
export type Recorder<Input, Output = unknown> = <Result extends Output>(
  input: Input,
  work: () => Result | PromiseLike<Result>,
) => Promise<Result | undefined>;

export interface Judgment {
  readonly verdict: 'pass' | 'fail' | 'unknown';
  /** The conflict, or why the verdict is unknown. */
  readonly detail: string;
}

/** Names the kind of call without which a history is linearizable whatever the system does. */
function missingCall(operations: readonly HistoryOperation[], isRegister: boolean) {
  const completed = operations.filter(({ completedAt }) => completedAt !== undefined);
  if (completed.length === 0) return 'call';
  if (!isRegister) return undefined;
  const isWrite = ({ input }: HistoryOperation) => (input as { type: string }).type === 'write';
  if (completed.every(isWrite)) return 'read';
  if (!operations.some(isWrite)) return undefined;
  const written = new Set(completed.filter(isWrite).map(({ key }) => key));
  const isTested = completed.some(
    (each) => !isWrite(each) && (each.output !== null || written.has(each.key)),
  );
  if (isTested) return undefined;
  return written.size === 0 ? 'write' : 'read of a written key';
}

/** @param nowMs is used only to describe a conflict */
export function createRecorder<Input extends object, Output>(
  given: Model<unknown, Input, Output> | undefined,
  nowMs: () => number,
  onExit: (judgment: Judgment) => void,
): Recorder<Input, Output> {
  const model = (given ?? registerModel()) as Model<unknown, unknown>;
  // This rejects an invalid model now, at the line that passed it.
  checkLinearizability(model, []);
  const operations: HistoryOperation[] = [];
  // Operations hold indexes into this list, which order even the moments of one millisecond.
  const times: number[] = [];
  const moment = () => times.push(nowMs()) - 1;
  let lastError: string | undefined;

  function judge(): Judgment {
    const result = checkLinearizability(model, operations);
    const missing = missingCall(operations, given === undefined);
    if (result.verdict !== 'fail' && missing !== undefined) {
      const cause = lastError === undefined ? '' : `; the last error was ${lastError}`;
      return { verdict: 'unknown', detail: `no recorded ${missing} completed${cause}` };
    }
    if (result.verdict === 'pass') return { verdict: 'pass', detail: '' };
    if (result.verdict === 'unknown') return { verdict: 'unknown', detail: TOO_HARD };
    const formatTime = (index: number) => `${(times[index]! / 1000).toFixed(3)} s`;
    return { verdict: 'fail', detail: summarizeConflict(model, result.conflict, formatTime) };
  }

  process.once('exit', () => {
    onExit(judge());
  });
  return async (input, work) => {
    if (Object(input) !== input || typeof work !== 'function')
      throw new TypeError('record(input, work) needs an object such as { key }, and a function');
    const { key, value } = input as CallInput;
    const call = {
      key: key?.toString(),
      input: given ? input : { type: value === undefined ? 'read' : 'write', value },
      invokedAt: moment(),
    };
    const index = operations.push(call) - 1;
    try {
      const output = await work();
      // To a model, an undefined output means that the outcome is unknown.
      operations[index] = { ...call, output: output ?? null, completedAt: moment() };
      return output;
    } catch (error) {
      // A misspelled name is a bug in the client, and not an unknown outcome.
      if (error instanceof ReferenceError) throw error;
      lastError = String(error);
      return undefined;
    }
  };
}
