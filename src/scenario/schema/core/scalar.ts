/** Shared parsing, error messages and JSON Schema annotations for scalar values. */

import * as z from 'zod';
import { quoteInput } from '../../../common/input-error';
import { describeUnusualSpace } from '../../values/unusual-spaces';
import { isLeaf, type Leaf, type Path } from './tree';
import { type KeyOptions, type ValueKind, documentedDefault, type ScalarValue } from './value-kind';

export interface ScalarKind<Read, Built> extends Pick<ValueKind<Read, Built>, 'build' | 'write'> {
  readonly type: string;
  readonly shape: string;
  /** A description of the valid values. Error messages print it after the word "expected". */
  readonly allowed: string;
  readonly unit?: string;
  readonly range?: string;
  readonly json: JsonSchemaKeywords;
  /** Parses the scalar. Returns undefined if its text is invalid. */
  readonly read: (leaf: Leaf) => Read | undefined;
  /**
   * Creates the placeholder that replaces an invalid value, so that validation can continue.
   * Numeric placeholders are NaN.
   */
  readonly unknown: (path: Path) => Read;
  readonly hint?: (text: string) => string | undefined;
  /** Explains why text that is nearly valid was rejected, such as a missing unit. */
  readonly rule?: (text: string) => string | undefined;
  /** Computes the default value. If absent, the `default` option is parsed instead. */
  readonly byDefault?: ValueKind<Read, Built>['byDefault'];
}

/** JSON Schema keywords for a scalar. */
interface JsonSchemaKeywords {
  readonly type?: string | string[];
  readonly enum?: readonly (string | boolean)[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
}

export function scalarKind<Read, Built>(
  description: string,
  about: KeyOptions,
  kind: ScalarKind<Read, Built>,
): ValueKind<Read, Built> {
  const { build, write, type, shape, read } = kind;
  const byDefault: typeof kind.byDefault = (setting, path) => {
    if (about.default === undefined) return undefined;
    return build(read(leafOf(about.default, path))!, setting, path);
  };
  const schema = schemaOf(description, about, kind);
  return {
    description,
    about,
    form: { type, shape },
    schema,
    build,
    byDefault: kind.byDefault ?? byDefault,
    write,
  };
}

function schemaOf<Read, Built>(
  description: string,
  about: KeyOptions,
  kind: ScalarKind<Read, Built>,
) {
  const { allowed, read, unknown, hint, rule, unit = '', range, json } = kind;
  const scalar = z.custom<Leaf>(isLeaf, {
    error: ({ input }) => `${input === undefined ? 'is missing: ' : ''}expected ${allowed}`,
    params: { isForm: true },
  });
  return scalar
    .transform((found, context) => {
      const value = found.isStandIn === true ? unknown(found.path) : read(found);
      if (value !== undefined) return value;
      const broken = describeUnusualSpace(found()) ?? rule?.(found());
      const suggestion = hint?.(found());
      const better =
        suggestion === undefined ? `expected ${allowed}` : `did you mean ${suggestion}?`;
      const why = broken ?? better;
      context.addIssue({ code: 'custom', message: `cannot be ${quoteInput(found())}: ${why}` });
      return z.NEVER;
    })
    .meta({
      ...json,
      ...keyAnnotations(
        description,
        about,
        `${allowed.charAt(0).toUpperCase()}${allowed.slice(1)}.`,
      ),
      ...(unit === '' ? {} : { 'x-unit': unit }),
      ...(range === undefined ? {} : { 'x-range': range }),
      ...literalDefault(about, kind),
    });
}

/**
 * Returns the JSON Schema annotations of a key: its `description`, and the custom `x-` keywords
 * from which the reference documentation is generated.
 */
export function keyAnnotations(description: string, about: KeyOptions, allowed?: string): object {
  const given = documentedDefault(about);
  const sentences = [description, allowed, given === undefined ? undefined : `Default: ${given}.`];
  return {
    description: sentences.filter((each) => each !== undefined).join(' '),
    'x-is': description,
    ...(given === undefined ? {} : { 'x-default': String(given) }),
  };
}

/**
 * A custom JSON Schema keyword that holds a key's default. It is needed because zod drops the
 * standard `default` keyword from schemas that have a transform.
 */
export const LITERAL_DEFAULT = 'x-literal-default';

/**
 * Returns a JSON Schema annotation with the key's default, so that editors can insert it. Returns
 * an empty object if the documented default is prose instead of a valid value.
 */
function literalDefault<Read, Built>(
  about: KeyOptions,
  { read, json }: ScalarKind<Read, Built>,
): object {
  const given = documentedDefault(about);
  if (given === undefined || Array.isArray(json.type) !== (typeof given === 'number')) return {};
  return read(leafOf(given, [])) === undefined ? {} : { [LITERAL_DEFAULT]: given };
}

function leafOf(value: ScalarValue, path: Path): Leaf {
  return Object.assign(() => String(value), { path });
}
