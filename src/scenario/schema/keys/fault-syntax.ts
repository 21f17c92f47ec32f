/** Helpers that declare the file syntax of a fault action. */

import * as z from 'zod';
import { withDescription, map as schemaOf } from '../core/zod-containers';
import type { ValueForm, MapKey, ValueKind } from '../core/value-kind';
import { type KeyKinds, keysOf, map, schemasOf } from '../core/container-kinds';
import { ONE_TARGET, TARGET_SHORTHANDS, TARGET_KEYS } from './target';

/**
 * A fault action. In a `Scenario`, its subject (usually the target nodes) is stored under the
 * action's name, with its options as sibling fields.
 */
export interface FaultSyntax extends FaultRequirements {
  readonly description: string;
  readonly subject: ValueKind;
  readonly options: readonly MapKey[];
  /** Structure of the action in a file. */
  readonly form: ValueForm;
  readonly schema: z.ZodType;
  /**
   * The key that holds the subject. Absent if the subject's own keys are mixed with the options.
   */
  readonly subjectKey?: string;
}

interface FaultRequirements {
  /** The action has no effect unless at least one of these keys is given. */
  readonly changes?: readonly string[];
  /** If set, the action needs an `at` trigger, and this text explains what the time means. */
  readonly at?: string;
}

/** An action on nodes, written as a target shorthand or as a map of target keys and options. */
export function nodeFault(
  subject: ValueKind,
  options: KeyKinds = {},
  needs: FaultRequirements = {},
): FaultSyntax {
  const { description } = subject;
  const full = schemaOf({}, { ...TARGET_KEYS, ...schemasOf(options) }, [ONE_TARGET]);
  const keys = keysOf(options, false);
  const form: ValueForm = { keys, shorthandType: 'TargetWords', baseType: 'TargetMap' };
  return {
    description,
    subject,
    options: keys,
    form,
    schema: withDescription(z.union([...TARGET_SHORTHANDS, full]), description),
    ...needs,
  };
}

/** An action whose subject is under a single key of its map. */
export function keyedFault(
  description: string,
  subjectKey: string,
  subject: ValueKind,
  options: KeyKinds,
): FaultSyntax {
  const { form, schema } = map(description, { [subjectKey]: subject }, options);
  return { description, subject, subjectKey, options: keysOf(options, false), form, schema };
}

/** Like `keyedFault`, but the subject alone is also accepted as a shorthand. */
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

/** An action whose subject is a set of changed settings. */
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

/** An action without options. */
export function simpleFault<Read>(
  subject: ValueKind<Read>,
  needs: FaultRequirements = {},
): FaultSyntax & { readonly schema: z.ZodType<Read> } {
  const { description, form, schema } = subject;
  return { description, subject, options: [], form, schema, ...needs };
}
