/** docs/guides/linearizability.md, for reads and plain writes of a store with correct clocks. */

import { canLinearize } from '../../analysis/support/brute-force';
import { type Answer, type Log, passIf } from '../definition';
import { isAnswer, isDelete, type Operation, operationsOf } from '../model/operations';

/** The write whose value a key has, or null. */
type Register = Operation | null;

function step(stored: Register, next: Operation, hasConditions: boolean): Register | undefined {
  const { operation, outcome, start, end } = next;
  const mayExist =
    stored !== null &&
    (stored.outcome === 'unknown' || start.time <= stored.end!.time + stored.ttl);
  const mayBeMissing = stored === null || (end?.time ?? Infinity) >= stored.start.time + stored.ttl;
  if (operation === 'read' && outcome === 'ok')
    return mayExist && stored.value === end!.data.value ? stored : undefined;
  if (outcome === 'fail' && operation === 'create') return mayExist ? stored : undefined;
  if (outcome === 'fail') return mayBeMissing ? null : undefined;
  if (hasConditions && operation !== 'put' && !(operation === 'create' ? mayBeMissing : mayExist))
    return undefined;
  return isDelete(next) ? null : next;
}

export function toBeLinearizable(
  log: Log,
  _: boolean,
  { conditions }: { conditions: boolean },
): Answer {
  const history = operationsOf(log)
    .filter(({ operation, outcome, end }) =>
      operation === 'read'
        ? isAnswer(end?.data)
        : outcome !== 'fail' || (conditions && isAnswer(end?.data)),
    )
    .map((input) => ({
      input,
      invokedAt: input.start.id,
      ...(input.outcome !== 'unknown' && { completedAt: input.end!.id }),
    }));
  const completed = history.filter((each) => 'completedAt' in each);
  const model = {
    initial: null,
    step: (state: unknown, input: unknown) =>
      step(state as Register, input as Operation, conditions),
  };
  const keys = [...new Set(completed.map(({ input }) => input.key))];
  if (
    !completed.some(
      ({ input: { operation } }) => operation === 'read' || (conditions && operation !== 'put'),
    )
  )
    return 'unknown';
  return passIf(
    keys.every((key) =>
      canLinearize(
        model,
        history.filter(({ input }) => input.key === key),
        completed,
      ),
    ),
  );
}
