/** Counts the votes that a quorum can still get in a token range, as `requests/quorum.ts` counts them. */

import type { PendingRule } from './placement/ring-settings';
import type { Owner, RingVersion } from './ring-version';

/** Returns the votes at a ring position without the lost nodes. A lost pending replica costs one too. */
export function votesAt(
  version: RingVersion,
  position: number,
  replicas: number,
  isLost: (owner: Owner) => boolean,
  rule: PendingRule = 'slot',
): number {
  const left = version.current.preferenceListAt(position, replicas).filter((each) => !isLost(each));
  const broken = version.replacedAt(position, replicas).filter(({ pending }) => isLost(pending));
  if (rule === 'inflate') return left.length - broken.length;
  // A replica that is being replaced counts only together with its successor.
  return left.filter(({ address }) => broken.every(({ replaced }) => replaced?.address !== address))
    .length;
}
