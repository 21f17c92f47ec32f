/** The `parameters` key, whose own keys a custom store declares. */

import * as z from 'zod';
import type { AdaptedStore, StoreReference } from '../../../plugins/running/attached-store';
import { fileKeyOf } from '../../../membership/core/parameter-values';
import type { ValueKind } from '../core/value-kind';
import { map, withDescription } from '../core/zod-containers';
import { buildParameters, writeParameters } from './membership';
import { fieldOf } from './membership-schema';

const description = 'Values of the parameters that the custom store declares.';

export function storeParameters(
  store?: AdaptedStore,
): ValueKind<Readonly<Record<string, unknown>>, NonNullable<StoreReference['parameters']>> {
  const declared = store?.parameters ?? {};
  const fields = Object.entries(declared).map(
    ([name, parameter]) =>
      [fileKeyOf(name), fieldOf([{ protocol: store!.name, parameter }])] as const,
  );
  // Editors do not know the store, so their schema accepts any key.
  const schema = store === undefined ? z.looseObject({}) : map({}, Object.fromEntries(fields));
  return {
    description,
    about: {},
    form: { type: 'Readonly<Record<string, string | number | boolean>>', shape: 'object' },
    schema: withDescription(schema, description),
    build: (found, { values }, path) => buildParameters(declared, found, path, values),
    byDefault: () => undefined,
    write: (built, inWords) => writeParameters(declared, built, inWords),
  };
}
