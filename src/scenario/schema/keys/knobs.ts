/** The `cluster.knobs` key of a scenario file. */

import * as z from 'zod';
import { count } from '../core/scalar-kinds';
import type { ValueKind } from '../core/value-kind';
import { withDescription } from '../core/zod-containers';

const description =
  'Lowers internal sizes and limits of the nodes, as in `{ streamingKeysPerPage: 2 }`. Meant for the reproducers that a search writes.';
const value = count('Value of the limit.');
const schema = z.record(z.string(), value.schema, {
  error: 'expected a map of names and numbers, such as { streamingKeysPerPage: 2 }',
});

export const knobs: ValueKind<z.output<typeof schema>, Readonly<Record<string, number>>> = {
  description,
  about: { implicitDefault: 'none' },
  form: { type: 'Readonly<Record<string, Count>>', shape: 'table(natural)' },
  schema: withDescription(schema, description, 'none'),
  build: (found, setting, path) =>
    Object.fromEntries(
      Object.entries(found).map(([name, each]) => [
        name,
        value.build(each, setting, [...path, name]),
      ]),
    ),
  byDefault: () => undefined,
  write: (built) => built,
};
