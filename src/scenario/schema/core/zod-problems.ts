/** Converts zod issues to problems with paths. */

import type * as z from 'zod';
import type { Path, Problem } from './tree';

type Issue = z.core.$ZodIssue;
type RecoveryHint = Pick<Problem, 'lacks' | 'spare'>;

/**
 * For a union, reports only the issues of the alternative whose form (scalar, list or map) matches.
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
    const form = issue.errors.find((each) => !each.some(isWrongForm));
    if (form !== undefined) return problemsOf(form, path);
    const wanted = issue.errors.flatMap((each) => each.filter(isWrongForm));
    const texts = new Set(
      wanted.map(({ message }) => message.replace(/^(is missing: )?expected /, '')),
    );
    return [{ path, text: `expected ${joinAlternatives([...texts])}` }];
  });
}

/** Joins the descriptions of a union's alternatives, without listing the same names twice. */
function joinAlternatives(texts: readonly string[]): string {
  return texts
    .map((text) => {
      const keys = /^a map with the keys (.+)$/.exec(text)?.[1];
      const isRepeated = keys !== undefined && texts.includes(`one of ${keys}`);
      return isRepeated ? 'a map with one of those names as its key' : text;
    })
    .join('; or ');
}

/** Returns the key that error recovery should add or remove, if the issue names one. */
function recoveryHintOf(issue: Issue): RecoveryHint {
  return issue.code === 'custom' ? ((issue.params?.['mend'] ?? {}) as RecoveryHint) : {};
}

/** True if the issue says that the value has the wrong form (scalar, list or map). */
function isWrongForm(issue: Issue): boolean {
  if (issue.path.length > 0) return false;
  if (issue.code === 'custom') return issue.params?.['isForm'] === true;
  return issue.code === 'invalid_type';
}
