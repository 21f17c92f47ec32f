/**
 * Converts zod's validation issues to `Problem` objects, each with the path of the invalid value.
 */

import type * as z from 'zod';
import type { Path, Problem } from './tree';

type Issue = z.core.$ZodIssue;
type RecoveryHint = Pick<Problem, 'lacks' | 'spare'>;

/**
 * Converts zod issues to validation errors. If a value matches no alternative of a union, only the
 * alternative with the same form as the value (scalar, list or map) contributes errors.
 */
export function problemsOf(issues: readonly Issue[], base: Path = []): Problem[] {
  return issues.flatMap((issue): Problem[] => {
    const path = [...base, ...(issue.path as Path)];
    if (issue.code === 'unrecognized_keys') {
      const texts = issue.message.split('\n');
      return issue.keys.map((key, i) => ({ path: [...path, key], isOfKey: true, text: texts[i]! }));
    }
    if (issue.code !== 'invalid_union')
      return [{ path, text: issue.message, ...recoveryHintOf(issue) }];
    const alternatives = alternativesOf(issue);
    const form = alternatives.find((each) => !each.some(isWrongForm));
    if (form !== undefined) return problemsOf(form, path);
    const wanted = alternatives.flatMap((each) => each.filter(isWrongForm));
    const texts = new Set(
      wanted.map(({ message }) => message.replace(/^(is missing: )?expected /, '')),
    );
    const isMissing = wanted.some(({ message }) => message.startsWith('is missing'));
    const prefix = isMissing ? 'is missing: ' : '';
    return [{ path, text: `${prefix}expected ${joinAlternatives([...texts])}` }];
  });
}

/** Returns the issues of each alternative of a union, and of the unions among those alternatives. */
function alternativesOf({ errors }: z.core.$ZodIssueInvalidUnion): Issue[][] {
  return errors.flatMap((issues) => {
    const [first] = issues;
    const isUnion = first?.code === 'invalid_union' && first.path.length === 0;
    return isUnion ? alternativesOf(first) : [issues];
  });
}

/**
 * Joins the descriptions of the values that a union accepts, for an "expected ..." message. Names
 * are not listed twice.
 */
function joinAlternatives(texts: readonly string[]): string {
  return texts
    .map((text) => {
      const keys = /^a map with the keys (.+)$/.exec(text)?.[1];
      const isRepeated = keys !== undefined && texts.includes(`one of ${keys}`);
      return isRepeated ? 'a map with one of those names as its key' : text;
    })
    .join('; or ');
}

/** Returns the key that error recovery should add or remove to fix a zod issue, if there is one. */
function recoveryHintOf(issue: Issue): RecoveryHint {
  return issue.code === 'custom' ? ((issue.params?.['mend'] ?? {}) as RecoveryHint) : {};
}

/** True if the issue says that the value has the wrong form (scalar, list or map). */
function isWrongForm(issue: Issue): boolean {
  if (issue.path.length > 0) return false;
  if (issue.code === 'custom') return issue.params?.['isForm'] === true;
  return issue.code === 'invalid_type';
}
