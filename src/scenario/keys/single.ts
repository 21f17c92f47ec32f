/** What all kinds of single values have in common: a text is read, or refused with what is allowed. */

import * as z from 'zod';
import { shown } from '../input-error';
import { isLeaf, type Leaf, type Path } from '../yaml/tree';
import { type About, type Kind, unlessGiven, type Written } from './kind';

/** A kind of single value. */
export interface Single<Read, Built> extends Pick<Kind<Read, Built>, 'build' | 'write'> {
  readonly type: string;
  readonly shape: string;
  /** What may be written, in words. */
  readonly allowed: string;
  readonly unit?: string;
  readonly range?: string;
  readonly json: Meta;
  /** Undefined for what is not allowed. */
  readonly read: (leaf: Leaf) => Read | undefined;
  /** What stands in for a value that is wrong: a number is NaN. */
  readonly unknown: (path: Path) => Read;
  readonly hint?: (text: string) => string | undefined;
  /** The rule that a text breaks, where it is one of the right form. */
  readonly rule?: (text: string) => string | undefined;
  /** The default, where that is not what a file with its text would be. */
  readonly byDefault?: Kind<Read, Built>['byDefault'];
}

/** What an editor is told of a value: JSON Schema. */
interface Meta {
  readonly type?: string | string[];
  readonly enum?: readonly (string | boolean)[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
}

/** @param is what the key is, in a sentence */
export function single<Read, Built>(
  is: string,
  about: About,
  kind: Single<Read, Built>,
): Kind<Read, Built> {
  const { build, write, type, shape, read } = kind;
  const byDefault: typeof kind.byDefault = (setting, path) => {
    if (about.default === undefined) return undefined;
    return build(read(leafOf(about.default, path))!, setting, path);
  };
  const schema = schemaOf(is, about, kind);
  return {
    is,
    about,
    form: { type, shape },
    schema,
    build,
    byDefault: kind.byDefault ?? byDefault,
    write,
  };
}

function schemaOf<Read, Built>(is: string, about: About, kind: Single<Read, Built>) {
  const { allowed, read, unknown, hint, rule, unit = '', range, json } = kind;
  const scalar = z.custom<Leaf>(isLeaf, {
    error: ({ input }) => (input === undefined ? `is missing: ${allowed}` : `needs ${allowed}`),
    params: { isForm: true },
  });
  return scalar
    .transform((found, context) => {
      const value = found.isStandIn === true ? unknown(found.path) : read(found);
      if (value !== undefined) return value;
      const broken = rule?.(found());
      const meant = hint?.(found());
      const better = meant === undefined ? allowed : `did you mean ${meant}?`;
      const why = broken ?? better;
      context.addIssue({ code: 'custom', message: `cannot be ${shown(found())}: ${why}` });
      return z.NEVER;
    })
    .meta({
      ...json,
      ...description(is, about, `${allowed.charAt(0).toUpperCase()}${allowed.slice(1)}.`),
      ...(unit === '' ? {} : { 'x-unit': unit }),
      ...(range === undefined ? {} : { 'x-range': range }),
      ...literalDefault(about, kind),
    });
}

/** What a key is, for editors and, under keys that begin with x, for the documentation. */
export function description(is: string, about: About, allowed?: string): object {
  const given = unlessGiven(about);
  const sentences = [is, allowed, given === undefined ? undefined : `Default: ${given}.`];
  return {
    description: sentences.filter((each) => each !== undefined).join(' '),
    'x-is': is,
    ...(given === undefined ? {} : { 'x-default': String(given) }),
  };
}

/** The schema's own `default` would be lost, since what is read is something else. */
export const LITERAL_DEFAULT = 'x-literal-default';

/** A default that an editor may fill in, which one that is put in words is not. */
function literalDefault<Read, Built>(about: About, { read, json }: Single<Read, Built>): object {
  const given = unlessGiven(about);
  if (given === undefined || Array.isArray(json.type) !== (typeof given === 'number')) return {};
  return read(leafOf(given, [])) === undefined ? {} : { [LITERAL_DEFAULT]: given };
}

function leafOf(value: Written, path: Path): Leaf {
  return Object.assign(() => String(value), { path });
}
