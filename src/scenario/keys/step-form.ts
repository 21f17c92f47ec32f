/** Helpers that declare the file syntax of a fault action. */

import * as z from 'zod';
import { described, map as schemaOf } from '../yaml/fields';
import type { Form, Key, Kind } from './kind';
import { type Keys, keysOf, map, schemasOf } from './map';
import { ONE_TARGET, SHORT, TARGETS } from './target';

/**
 * A fault action. In a `Scenario`, its subject (usually the target nodes) is stored under the
 * action's name, with its options as sibling fields.
 */
export interface Fault extends Needs {
  readonly is: string;
  readonly struck: Kind;
  readonly more: readonly Key[];
  /** Structure of the action in a file. */
  readonly form: Form;
  readonly schema: z.ZodType;
  /**
   * The key that holds the subject. Absent if the subject's own keys are mixed with the options.
   */
  readonly under?: string;
}

interface Needs {
  /** The action has no effect unless at least one of these keys is given. */
  readonly changes?: readonly string[];
  /** If set, the action needs an `at` trigger, and this text explains what the time means. */
  readonly at?: string;
}

/** An action on nodes, written as a target shorthand or as a map of target keys and options. */
export function onNodes(struck: Kind, more: Keys = {}, needs: Needs = {}): Fault {
  const { is } = struck;
  const full = schemaOf({}, { ...TARGETS, ...schemasOf(more) }, [ONE_TARGET]);
  const keys = keysOf(more, false);
  const form: Form = { keys, short: 'TargetWords', among: 'TargetMap' };
  return {
    is,
    struck,
    more: keys,
    form,
    schema: described(z.union([...SHORT, full]), is),
    ...needs,
  };
}

/** An action whose subject is under a single key of its map. */
export function onKey(is: string, under: string, struck: Kind, more: Keys): Fault {
  const { form, schema } = map(is, { [under]: struck }, more);
  return { is, struck, under, more: keysOf(more, false), form, schema };
}

/** Like `keyedFault`, but the subject alone is also accepted as a shorthand. */
export function onOne(is: string, under: string, struck: Kind, more: Keys): Fault {
  const full = onKey(is, under, struck, more);
  const short = 'type' in struck.form ? struck.form.type : '';
  const schema = described(z.union([struck.schema, full.schema]), is);
  return { ...full, form: { ...full.form, short }, schema };
}

/** An action whose subject is a set of changed settings. */
export function settings(is: string, changed: Keys, more: Keys): Fault {
  const { form, schema } = map(is, {}, { ...more, ...changed });
  const changes = Object.keys(changed);
  return { is, struck: map(is, {}, changed), more: keysOf(more, false), form, schema, changes };
}

/** An action without options. */
export function only<Read>(
  struck: Kind<Read>,
  needs: Needs = {},
): Fault & { readonly schema: z.ZodType<Read> } {
  const { is, form, schema } = struck;
  return { is, struck, more: [], form, schema, ...needs };
}
