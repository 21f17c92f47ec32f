/**
 * Replaces the names that a program gives to its assertions with digests, because a computed name can
 * quote a secret. Unlike one placeholder for all, a digest still matches the results of other seeds.
 */

import { sha1Hex } from '../../host/base/sha1';
import type { FailureIdentity } from '../../run/failure-identity';
import type { Goal } from './outcomes';

export function isWithheld(name = ''): boolean {
  return /^withheld:[\da-f]{16}$/.test(name);
}

function withhold(name: string): string {
  if (isWithheld(name)) return name;
  // The hash takes only one byte of each character.
  return `withheld:${sha1Hex(encodeURIComponent(name.toWellFormed())).slice(0, 16)}`;
}

export function withholdGoal(each: Goal): Goal {
  return { ...each, goal: each.goal.replace(/(?<=^sometimes\().*(?=\)$)/s, withhold) };
}

/** The site of a violated `always` is its name. */
export function withholdSite<T extends FailureIdentity>(failure: T): T {
  const { code, site } = failure;
  return code === 'always' && site !== undefined ? { ...failure, site: withhold(site) } : failure;
}
