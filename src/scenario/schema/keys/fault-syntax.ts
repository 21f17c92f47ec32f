/** Helpers that declare the file syntax of a fault action. */

import * as z from 'zod';
import {
  describeUnknownKey,
  findMissingGroup,
  withDescription,
  map as schemaOf,
} from '../core/zod-containers';
import type { ValueForm, MapKey, ValueKind } from '../core/value-kind';
import { type KeyKinds, keysOf, map, schemasOf } from '../core/container-kinds';
import { TARGET, type TargetSyntax } from './target';

/**
 * The file syntax of a fault action. An action has a subject, which is its main argument (usually
 * the target nodes), and options. A `Scenario` stores the subject under the action's name and the
 * options beside it.
 */
export interface FaultSyntax extends FaultRequirements {
  readonly description: string;
  readonly subject: ValueKind;
  readonly options: readonly MapKey[];
  /** The shape of the action's value in a scenario file. */
  readonly form: ValueForm;
  readonly schema: z.ZodType;
  /**
   * The map key that holds the action's main argument. Absent if that argument's own keys appear
   * directly beside the options.
   */
  readonly subjectKey?: string;
}

interface FaultRequirements {
  /** The action has no effect unless at least one of these keys is given. */
  readonly changes?: readonly string[];
  /** If set, the action requires an `at` trigger. The text describes the meaning of `at` in errors. */
  readonly at?: string;
}

/** The keys that say how long a fault lasts. Users mistake one for another. */
const DURATION_KEYS = ['for', 'restartAfter', 'downFor', 'duration'];

/** An action on nodes, written as a target shorthand or as a map of target keys and options. */
export function nodeFault(
  subject: ValueKind,
  options: KeyKinds = {},
  needs: FaultRequirements = {},
  { shorthands, keys: selectors, group, types }: TargetSyntax = TARGET,
): FaultSyntax {
  const { description } = subject;
  const full = schemaOf(
    {},
    { ...selectors, ...schemasOf(options) },
    [group],
    (key, input, known) => {
      // The `restartAfter` of a step that changes settings is not its duration.
      const meant =
        needs.changes === undefined ? DURATION_KEYS.find((each) => each in options) : undefined;
      if (meant !== undefined && DURATION_KEYS.includes(key))
        return `unknown key "${key}", did you mean ${meant}?`;
      return describeUnknownKey(key, known, findMissingGroup(input, [group]));
    },
  );
  const keys = keysOf(options, false);
  const form: ValueForm = { keys, ...types };
  return {
    description,
    subject,
    options: keys,
    form,
    schema: withDescription(z.union([...shorthands, full]), description),
    ...needs,
  };
}

/** Declares a fault action that is written as a map, with its main argument under one key. */
export function keyedFault(
  description: string,
  subjectKey: string,
  subject: ValueKind,
  options: KeyKinds,
): FaultSyntax {
  const { form, schema } = map(description, { [subjectKey]: subject }, options);
  return { description, subject, subjectKey, options: keysOf(options, false), form, schema };
}

/** Like `keyedFault`, but also accepts the main argument alone as a shorthand for the map. */
export function keyedFaultWithShorthand(
  description: string,
  subjectKey: string,
  subject: ValueKind,
  options: KeyKinds,
): FaultSyntax {
  const full = keyedFault(description, subjectKey, subject, options);
  const shorthandType = 'type' in subject.form ? subject.form.type : '';
  const schema = withDescription(z.union([subject.schema, full.schema]), description);
  return { ...full, form: { ...full.form, shorthandType }, schema };
}

/** Declares a fault action whose argument is a map of settings to change. */
export function settingsFault(
  description: string,
  changed: KeyKinds,
  options: KeyKinds,
): FaultSyntax {
  const { form, schema } = map(description, {}, { ...options, ...changed });
  const changes = Object.keys(changed);
  return {
    description,
    subject: map(description, {}, changed),
    options: keysOf(options, false),
    form,
    schema,
    changes,
  };
}

/** Declares a fault action that has one argument and no options. */
export function simpleFault<Read>(
  subject: ValueKind<Read>,
  needs: FaultRequirements = {},
): FaultSyntax & { readonly schema: z.ZodType<Read> } {
  const { description, form, schema } = subject;
  return { description, subject, options: [], form, schema, ...needs };
}
