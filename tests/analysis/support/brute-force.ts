import type { HistoryOperation, Model } from '../../../src/analysis/linearizability/model';

/** Whether some order of all `mandatory` operations and any of the others is legal. */
export function canLinearize(
  model: Model<unknown, unknown>,
  rest: readonly HistoryOperation[],
  mandatory: readonly HistoryOperation[],
  state = model.initial,
): boolean {
  if (!rest.some((operation) => mandatory.includes(operation))) return true;
  return rest.some((next) => {
    const isEarlier = ({ completedAt = Infinity }: HistoryOperation) =>
      completedAt < next.invokedAt;
    if (rest.some((other) => isEarlier(other) && mandatory.includes(other))) return false;
    const output = next.completedAt === undefined ? undefined : next.output;
    const after = model.step(state, next.input, output);
    const later = rest.filter((other) => other !== next && !isEarlier(other));
    return after !== undefined && canLinearize(model, later, mandatory, after);
  });
}
