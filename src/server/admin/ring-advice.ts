/**
 * Operator messages about the ring: problems, fixes, rejections, and warnings before a forced
 * change.
 */

import type { Address } from '../../node/address';
import {
  diagnose,
  exposureOf,
  isBlocking,
  type DiagnosedProblem,
  type RingFacts,
  unavailableFraction,
} from '../../node/ring/diagnosis';
import { forcedState } from '../../node/ring/consensus/forced-change';
import {
  forcedLeavers,
  isMoving,
  participantsOf,
  stateAfterMovement,
  votersOf,
} from '../../node/ring/consensus/ring-state';
import type { Info } from '../info';

/** Formats nodes as their IDs, separated by spaces. */
export type ListIds = (nodes: readonly Address[]) => string;

type Advice = readonly [problem: string, fix: string, command?: string];

/** Maps the rejection reasons recorded in ring events to the text shown to operators. */
const REJECTION_TEXTS: Readonly<Record<string, string>> = {
  'a movement is under way': 'another ring change is in progress; wait for it to finish',
  'it is on the ring': 'the node is already an owner',
  'it is not on the ring': 'the node is not an owner',
  'too few owners would be left': 'too few owners would remain; add another owner first',
  'the ring would not fit a message': 'the ring state would exceed the maximum message size',
};

export function describeRingRejection(reason: string): string {
  return REJECTION_TEXTS[reason] ?? reason.replace(/^it /, 'the node ');
}

/** The fields that RING STATUS adds to the cluster section of INFO. */
export function diagnosisFields(facts: RingFacts, list: ListIds): Info[string] {
  const { state, isUp } = facts;
  const problems = diagnose(facts);
  const fields: Record<string, string> = {
    ring_health: ringHealth(facts, problems),
    down: list(participantsOf(state).filter((node) => !isUp(node))),
    force_removing: list(forcedLeavers(state)),
  };
  for (const [i, problem] of problems.entries()) {
    const [text, fix, command = ''] = adviceFor(problem, facts, list);
    fields[`problem_${i + 1}`] = text;
    fields[`fix_${i + 1}`] = fix;
    fields[`command_${i + 1}`] = command;
  }
  return fields;
}

function ringHealth({ state }: RingFacts, problems: readonly DiagnosedProblem[]): string {
  if (problems.some(isBlocking)) return 'blocked';
  if (problems.length > 0) return 'degraded';
  return isMoving(state) ? 'changing' : 'ok';
}

function adviceFor({ cause, nodes }: DiagnosedProblem, facts: RingFacts, list: ListIds): Advice {
  const ids = list(nodes);
  const first = list(nodes.slice(0, 1));
  const restart = `Restart ${ids}. If a node is running but shown as down, check its log. If it cannot be restarted, run:`;
  const outage = (effect: string): Advice => [
    `Down: ${ids}. ${effect}`,
    restart,
    `owners force-remove ${ids}`,
  ];
  switch (cause) {
    case 'noMajority':
      return outage('The ring cannot change, because no majority of the owners can vote.');
    case 'noQuorum':
      return outage(
        `${formatPercent(unavailableFraction(facts))} of the key space has no quorum, and ring changes that affect those keys cannot finish.`,
      );
    case 'movementStuck':
      return outage(
        'The ring change cannot finish, because it streams keys to a node that is down.',
      );
    case 'rebuildStuck':
      return outage('A rebuild cannot finish, because it needs keys from a node that is down.');
    case 'joinerDown':
      return [
        `Down: ${ids}. The node cannot finish joining the ring while it is down.`,
        restart,
        `owners remove ${ids}`,
      ];
    case 'ownerDown':
      return [
        `Down: ${ids}. Every key still has a quorum.`,
        `Restart ${ids}. If that is impossible, start a new node with --spare, then run the following command, replacing NEW with its ID:`,
        `owners replace ${first} NEW`,
      ];
    case 'leaverDown':
      return [`Down: ${ids}. Every key still has a quorum.`, 'Wait for the ring change to finish.'];
    case 'votesLost':
      return [
        `Cannot vote after losing the data directory: ${ids}. The ring cannot change, because no majority of the owners can vote.`,
        'Run:',
        'owners reset-votes',
      ];
    case 'noVote':
      return [
        `Cannot vote after losing the data directory: ${ids}.`,
        'An owner regains its vote once a majority of the other owners can vote.',
      ];
    case 'diskFull':
      return [`Cannot store the ring state: ${ids}.`, `Free disk space on ${ids}.`];
    case 'memoryFull':
      return [
        `Over the memory limit: ${ids}. Ring changes and rebuilds that stream keys to these nodes may not finish.`,
        `Delete keys, or restart ${ids} with a higher limit.`,
      ];
    case 'rebuilding':
      if (participantsOf(facts.state).length === 1) {
        return [
          `Damaged or missing data: ${ids}. There is no other owner to rebuild it from.`,
          `Stop ${ids} and run salvage on its data directory.`,
        ];
      }
      return [`Rebuilding from other replicas: ${ids}.`, 'Keep the other owners up and wait.'];
    case 'tooFewOwners':
      return [`Each key has only ${nodes.length} of ${facts.replicas} replicas.`, ADD_NODES];
    case 'removedNodeUp':
      return [
        `Force-removed but still running: ${ids}. The cluster ignores the data on these nodes.`,
        `Stop ${ids}. Alternatively, to discard a node's data and add it back to the ring, run:`,
        `owners add ${first}`,
      ];
  }
}

const ADD_NODES = 'Start new nodes with --join to restore the replication factor.';

/**
 * Returns paragraphs that tell the operator what a forced ring change does and what data it may
 * lose.
 */
export function forceWarnings(
  facts: RingFacts,
  members: readonly Address[],
  list: ListIds,
): string[] {
  if (members.length === 0) return RESET_WARNINGS;
  const { state, replicas } = facts;
  const forced = forcedState(state, members, replicas);
  const remaining = votersOf(stateAfterMovement(forced));
  const canceled = state.moving.filter((node) => ![...forced.moving, ...members].includes(node));
  const ids = list(members);
  return [
    `This removes ${ids} from the ring without copying the data stored there. Remaining owners: ${list(remaining)}. No files are deleted.`,
    ...lossWarnings(facts),
    ...(canceled.length > 0 ? [`Pending ring changes are canceled for: ${list(canceled)}.`] : []),
    ...(remaining.length < replicas
      ? [`Each key will have only ${remaining.length} of ${replicas} replicas. ${ADD_NODES}`]
      : []),
    `Make sure that ${ids} cannot run. A node that is only partitioned may keep accepting writes, and those writes will be lost.`,
  ];
}

const RESET_WARNINGS = [
  'This lets owners that lost their data directories vote again. No keys or files are deleted.',
  'Any ring change recorded only in the lost directories is discarded, along with the keys that it moved. Before you continue, start every node that may have become an owner.',
  'Writes that were stored only in the lost directories are not recovered.',
];

function lossWarnings(facts: RingFacts): string[] {
  const { atRisk, lost } = exposureOf(facts);
  if (atRisk === 0) {
    return [
      'Every acknowledged write has a surviving copy, unless a remaining owner also lost data.',
    ];
  }
  const stale = `Acknowledged writes and deletes may be lost in ${formatPercent(atRisk)} of the key space, if no remaining owner has stored them.`;
  if (lost === 0) return [stale];
  return [
    stale,
    `All keys may be lost in ${formatPercent(lost)} of the key space, which has no intact replica.`,
  ];
}

/** Formats a fraction as a percentage. Rounds up, so that a small data loss never reads as 0%. */
function formatPercent(share: number): string {
  return `${Math.ceil(100 * share)}%`;
}
