/** Parses and formats the reply to RING STATUS. */

import type { NamedZoneLoad } from '../../terminal/zone-table';

export interface RingProblem {
  readonly problem: string;
  readonly fix: string;
  /** The command that applies the suggested fix, without the CLI's name; may be empty. */
  readonly command: string;
}

export interface OwnersStatus {
  /** Nodes that are up. */
  readonly members: readonly string[];
  readonly owners: readonly string[];
  readonly zones: readonly NamedZoneLoad[];
  /** The zone of each owner and spare that has one. */
  readonly nodeZones: ReadonlyMap<string, string>;
  /**
   * The ring change in progress, followed by the queued changes, as RING STATUS reports them. For
   * example, `node4 comes for node2` means that node4 replaces node2.
   */
  readonly changes: readonly string[];
  /** Nodes that are still receiving data for the current ring change. */
  readonly awaited: readonly string[];
  /** Force-removed nodes whose token ranges are still being re-replicated. */
  readonly forceRemoving: readonly string[];
  /** Problems with the ring that the node reports. */
  readonly problems: readonly RingProblem[];
  /** The problems that concern zones. */
  readonly warnings: readonly RingProblem[];
  /** Whether ring changes are blocked until a down node comes back or an operator intervenes. */
  readonly isBlocked: boolean;
}

export function parseOwnersStatus(text: string): OwnersStatus {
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
  const zones: NamedZoneLoad[] = [];
  for (let i = 1; lines.has(`zone_${i}`); i++) {
    const [zone = '', share, lost, ...nodes] = listOf(`zone_${i}`);
    zones.push({ zone, nodes, sharePerNode: Number(share), withoutQuorum: Number(lost) });
  }
  const nodeZones = new Map(zones.flatMap(({ zone, nodes }) => nodes.map((id) => [id, zone])));
  for (let i = 1; lines.has(`spare_${i}`); i++) {
    const [zone = '', id = ''] = listOf(`spare_${i}`);
    nodeZones.set(id, zone);
  }
  const warnings = problems.slice(problems.length - Number(lines.get('warnings') ?? 0));
  const foreign = listOf('foreign_nodes');
  if (foreign.length > 0) {
    problems.push({
      problem: `Another cluster is running at these --join addresses: ${foreign.join(', ')}.`,
      fix: 'Separate clusters cannot be merged. Back up and stop the unwanted cluster, or remove its addresses from --join.',
      command: '',
    });
  }
  // The `members` field includes nodes that are suspected to be down, so filter those out.
  const down = listOf('down');
  return {
    members: listOf('members').filter((id) => !down.includes(id)),
    owners: listOf('owners'),
    zones,
    nodeZones,
    changes: [...listOf('movement', '\n'), ...listOf('next_movements', ', ')],
    awaited: listOf('movement_waits_for'),
    forceRemoving: listOf('force_removing'),
    problems,
    warnings,
    isBlocked: lines.get('ring_health') === 'blocked',
  };
}

/** Whether a current or queued ring change adds, removes or replaces the node. */
export function isChanging({ changes }: OwnersStatus, id: string): boolean {
  return changes.some((change) => change.split(' ').includes(id));
}

/** Describes the progress of the current ring change; undefined if there is none. */
export function describeProgress(status: OwnersStatus): string | undefined {
  const { changes, awaited, members, forceRemoving } = status;
  const [change, ...next] = changes;
  if (change === undefined) return undefined;
  const who = awaited.map((id) => (members.includes(id) ? id : `${id} (down)`));
  const waits = who.length === 0 ? 'streaming finished' : `streaming keys to ${who.join(' ')}`;
  if (forceRemoving.length > 0) return `Force-removing ${forceRemoving.join(' ')}: ${waits}`;
  const later = next.length === 0 ? '' : `; queued: ${next.map(describeChange).join(', ')}`;
  return `Ring change (${describeChange(change)}): ${waits}${later}`;
}

/**
 * Converts a ring change from RING STATUS into readable text. The input is `ID comes` (join), `ID
 * comes for OLD` (replacement) or `ID goes` (removal).
 */
function describeChange(change: string): string {
  const [id, verb, , replaced] = change.split(' ');
  if (replaced !== undefined) return `replace ${replaced} with ${id}`;
  return `${verb === 'comes' ? 'add' : 'remove'} ${id}`;
}
