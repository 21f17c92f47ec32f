/** Who owns the ring of a real cluster, as a node tells it in answer to RING STATUS. */

export interface RingProblem {
  readonly problem: string;
  readonly fix: string;
  /** Completes `fix`, without the program name; may be empty. */
  readonly command: string;
}

export interface OwnersStatus {
  /** Who is up. */
  readonly members: readonly string[];
  readonly owners: readonly string[];
  /** What changes, in the words of the node, such as `node4 comes for node2`; first what does now. */
  readonly changes: readonly string[];
  /** Who does not have all yet that it gains by the first change. */
  readonly awaited: readonly string[];
  /** Force-removed owners whose token ranges are being restored. */
  readonly forceRemoving: readonly string[];
  /** Older nodes report none. */
  readonly problems: readonly RingProblem[];
  /** Whether a problem stops ring changes until a node returns or an operator acts. */
  readonly isBlocked: boolean;
}

export function ownersStatusIn(text: string): OwnersStatus {
  const lines = new Map(
    text.split('\r\n').map((line) => {
      const colon = line.indexOf(':');
      return [line.slice(0, colon), line.slice(colon + 1)] as const;
    }),
  );
  const listOf = (name: string, between = ' ') =>
    (lines.get(name) ?? '').split(between).filter((word) => word !== '');
  const problems: RingProblem[] = [];
  for (let i = 1; lines.has(`problem_${i}`); i++) {
    const field = (name: string) => lines.get(`${name}_${i}`) ?? '';
    problems.push({ problem: field('problem'), fix: field('fix'), command: field('command') });
  }
  // A suspected node is still a member.
  const down = listOf('down');
  return {
    members: listOf('members').filter((id) => !down.includes(id)),
    owners: listOf('owners'),
    changes: [...listOf('movement', '\n'), ...listOf('next_movements', ', ')],
    awaited: listOf('movement_waits_for'),
    forceRemoving: listOf('force_removing'),
    problems,
    isBlocked: lines.get('ring_health') === 'blocked',
  };
}

/** Whether a node is to come, to go, or to be replaced. */
export function isChanging({ changes }: OwnersStatus, id: string): boolean {
  return changes.some((change) => change.split(' ').includes(id));
}

/** How far the change is that is under way; undefined where there is none. */
export function progressInWords(status: OwnersStatus): string | undefined {
  const { changes, awaited, members, forceRemoving } = status;
  const [change, ...next] = changes;
  if (change === undefined) return undefined;
  const who = awaited.map((id) => (members.includes(id) ? id : `${id} (down)`));
  const waits = who.length === 0 ? 'all have their keys' : `keys are copied to ${who.join(' ')}`;
  if (forceRemoving.length > 0) return `Force-removing ${forceRemoving.join(' ')}: ${waits}`;
  const later = next.length === 0 ? '' : `; then ${next.join(', ')}`;
  return `${change}: ${waits}${later}`;
}
