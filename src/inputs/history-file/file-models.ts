/** Maps the operations of a history file to the inputs of the built-in models. */

import type { Model } from '../../analysis/linearizability/model';
import { counterModel } from '../../analysis/linearizability/models/counter';
import { keyValueModel } from '../../analysis/linearizability/models/key-value';
import { casRegisterModel, registerModel } from '../../analysis/linearizability/models/register';
import { formatValue } from '../../analysis/linearizability/models/values';
import { InputError } from '../../common/input-error';

type Translate = (
  argument: unknown,
  result: unknown,
  place: string,
) => { readonly input: unknown; readonly output?: unknown };

export interface FileModel {
  /** Creates the model. `initial` is undefined unless the user has set it. */
  readonly create: (initial: unknown) => Model<unknown, unknown>;
  /** The operations of the model, by the name `f` that they have in files. */
  readonly operations: Readonly<Record<string, Translate>>;
}

const read: Translate = (_, output) => ({ input: { type: 'read' }, output });
const write: Translate = (value) => ({ input: { type: 'write', value } });
const cas: Translate = (pair, _, place) => {
  if (!isPair(pair))
    throw new InputError(
      place,
      `the value of a cas operation must be a pair [old new], but found ${formatValue(pair)}`,
    );
  return { input: { type: 'cas', expected: pair[0], value: pair[1] } };
};

/** The models, in the order in which they are tried when the model is inferred. */
export const FILE_MODELS = {
  register: { create: registerModel, operations: { read, write } },
  'cas-register': { create: casRegisterModel, operations: { read, write, cas } },
  counter: {
    create: (initial = 0) => counterModel(numberOf(initial, '--initial')),
    operations: {
      read: (_, result, place) => ({
        input: { type: 'read' },
        output: numberOf(result ?? 0, place),
      }),
      add: (value, _, place) => ({ input: { type: 'add', value: numberOf(value, place) } }),
    },
  },
  kv: {
    create: (initial) => keyValueModel(textOf(initial ?? '', '--initial')),
    operations: {
      get: (_, result, place) => ({ input: { type: 'get' }, output: textOf(result ?? '', place) }),
      put: (value, _, place) => ({ input: { type: 'put', value: textOf(value, place) } }),
      append: (value, _, place) => ({ input: { type: 'append', value: textOf(value, place) } }),
    },
  },
} satisfies Record<string, FileModel>;

export type ModelName = keyof typeof FILE_MODELS;
export const MODEL_NAMES = Object.keys(FILE_MODELS) as ModelName[];

export function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function numberOf(value: unknown, place: string): number {
  // Sums of fractions depend on the order of addition, which would cause false violations.
  if (Number.isInteger(value)) return value as number;
  throw new InputError(
    place,
    `the counter model requires an integer, but found ${formatValue(value)}`,
  );
}

function textOf(value: unknown, place: string): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new InputError(place, `the kv model requires a string, but found ${formatValue(value)}`);
}
