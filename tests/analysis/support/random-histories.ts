/** Generates concurrent histories by executing random operations on a sequential object. */

import type { HistoryOperation, Model } from '../../../src/analysis/linearizability/model';
import { counterModel } from '../../../src/analysis/linearizability/models/counter';
import { keyValueModel } from '../../../src/analysis/linearizability/models/key-value';
import { casRegisterModel } from '../../../src/analysis/linearizability/models/register';
import { storeModel } from '../../../src/analysis/linearizability/models/store';
import type { Stream } from '../../../src/simulation/random';

export interface Workload {
  readonly model: Model<unknown, unknown>;
  /** Returns a random input, and the outputs to try until the model accepts one. */
  readonly draw: (random: Stream, state: unknown, value: () => string) => [unknown, unknown[]];
}

export const WORKLOADS = {
  register: {
    model: casRegisterModel(),
    draw: (random, state, value) =>
      random.below(2) === 0
        ? [{ type: 'read' }, [state]]
        : [{ type: 'write', value: value() }, [undefined]],
  },
  'compare-and-set': {
    model: casRegisterModel(),
    draw: (random, state, value) => {
      if (random.below(3) > 0) return WORKLOADS.register.draw(random, state, value);
      const expected = random.below(4) > 0 ? state : value();
      return [{ type: 'cas', expected, value: value() }, [true, false]];
    },
  },
  counter: {
    model: counterModel(),
    draw: (random, state) => {
      const value = random.integer(-1, 2);
      if (random.below(2) === 0) return [{ type: 'read' }, [state]];
      return [{ type: 'add', value }, [random.below(4) === 0 ? Number(state) + value : undefined]];
    },
  },
  'key-value': {
    model: keyValueModel(),
    draw: (random, state, value) =>
      random.below(2) === 0
        ? [{ type: 'get' }, [state]]
        : [{ type: random.below(3) === 0 ? 'put' : 'append', value: value() }, [undefined]],
  },
  'put and delete': {
    model: storeModel,
    draw: (random, state, value) => {
      const share = random.below(100);
      if (share < 50) return [{ type: 'read' }, [state]];
      return [
        share < 85 ? { type: 'put', value: value() } : { type: 'delete', isBlind: true },
        [true],
      ];
    },
  },
  store: {
    model: storeModel,
    draw: (random, state, value) => {
      const type = ['create', 'update', 'delete', 'expire'][random.below(10)];
      if (type === undefined || (type === 'expire' && state === null))
        return WORKLOADS['put and delete'].draw(random, state, value);
      return [{ type, value: type === 'expire' ? state : value() }, [true, false]];
    },
  },
} satisfies Record<string, Workload> as Record<
  'register' | 'compare-and-set' | 'counter' | 'key-value' | 'put and delete' | 'store',
  Workload
>;

export interface HistoryShape {
  readonly operations: number;
  /** The average number of operations in flight. */
  readonly concurrency: number;
  /** The number of distinct values; by default, every value is unique. */
  readonly values?: number | undefined;
  readonly unknownPercent: number;
  /** Whether the operation with this index sees an earlier state, which may cause a violation. */
  readonly isStale?: (index: number) => boolean;
}

/** Returns a history of one key. It is linearizable unless an operation is stale. */
export function randomHistory(
  random: Stream,
  { model, draw }: Workload,
  { operations, concurrency, values, unknownPercent, isStale }: HistoryShape,
): HistoryOperation[] {
  const states = [model.initial];
  let written = 0;
  const value = () => `v${values === undefined ? ++written : random.below(values)};`;
  return Array.from({ length: operations }, (_, now) => {
    const age = isStale?.(now) === true ? random.integer(1, 4 * concurrency) : 0;
    const state = states[Math.max(0, states.length - 1 - age)];
    const [input, outputs] = draw(random, state, value);
    const output = outputs.find((each) => model.step(state, input, each) !== undefined);
    const isUnknown = random.below(100) < unknownPercent;
    const isLost = isUnknown && random.below(2) === 0;
    if (!isLost && model.isReadOnly?.(input, output) !== true)
      states.push(model.step(state, input, output));
    const invokedAt = now - random.below(concurrency + 1);
    const completedAt = isUnknown ? undefined : now + random.below(concurrency + 1);
    return { input, output, invokedAt, completedAt };
  });
}
