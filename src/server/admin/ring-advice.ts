/**
 * Operator messages about the ring: problems, fixes, rejections, and warnings before a forced
 * change.
 */

import type { Address } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import {
  changeCostOf,
  diagnose,
  exposureOf,
  failingFraction,
  isBlocking,
  type DiagnosedProblem,
  type RingFacts,
  unavailableFraction,
} from '../../hash-table/ring/diagnosis';
import { forcedState } from '../../hash-table/ring/consensus/forced-change';
import {
  forcedLeavers,
  isMoving,
  isOwner,
  participantsOf,
  stateAfterMovement,
  votersOf,
} from '../../hash-table/ring/consensus/ring-state';
import {
  layoutWarnings,
  liveZoneLoads,
  spansZones,
  spareZones,
  type ZoneWarning,
  zoneWarnings,
} from '../../hash-table/ring/zone-warnings';
import type { Info } from '../../node/redis/commands/info';
import { formatShortPercent } from '../../common/percent';

/** Formats nodes as their IDs, separated by spaces. */
export type ListIds = (nodes: readonly Address[]) => string;

type Advice = readonly [problem: string, fix: string, command?: string];

/** Maps the rejection reasons recorded in ring events to the text shown to operators. */
const REJECTION_TEXTS: Readonly<Record<string, string>> = {
  'a movement is under way': 'another ring change is in progress; wait for it to finish',
  'it is on the ring': 'the node is already on the ring',
  'it is not on the ring': 'the node is not on the ring',
  'too few owners would be left':
    'fewer nodes than the replication factor would remain; add another node first, or start one with --spare and run owners replace',
  'the ring would not fit a message': 'the ring state would exceed the maximum message size',
};

export const UNBLOCK_PURGE =
  'if that node is down, restart or replace it; the owners command shows the cause and the fix';

export function describeRingRejection(reason: string): string {
  return REJECTION_TEXTS[reason] ?? reason.replace(/^it /, 'the node ');
}

/** The fields that RING STATUS adds to the cluster section of INFO. */
export function diagnosisFields(facts: RingFacts, list: ListIds): Info[string] {
  const { state, isUp } = facts;
  const problems = diagnose(facts);
  const warnings = zoneWarnings(facts);
  const fields: Record<string, string> = {
    ring_health: ringHealth(facts, problems, warnings.length > 0),
    down: list(participantsOf(state).filter((node) => !isUp(node))),
    force_removing: list(forcedLeavers(state)),
    ...zoneFields(facts, list),
  };
  if (facts.ring.hasZones || warnings.length > 0) fields['warnings'] = String(warnings.length);
  const advice = [
    ...problems
      .flatMap((problem) => withoutUnreachable(problem, facts))
      .map((problem) => adviceFor(problem, facts, list)),
    ...warnings.map((warning) => zoneAdvice(warning, list)),
  ];
  for (const [i, [text, fix, command = '']] of advice.entries()) {
    fields[`problem_${i + 1}`] = text;
    fields[`fix_${i + 1}`] = fix;
    fields[`command_${i + 1}`] = command;
  }
  return fields;
}

/** The advice for these outages assumes that the process is gone. `unreachable` has the right one. */
function withoutUnreachable(problem: DiagnosedProblem, facts: RingFacts): DiagnosedProblem[] {
  if (!['ownerDown', 'leaverDown', 'joinerDown'].includes(problem.cause)) return [problem];
  const nodes = problem.nodes.filter((node) => facts.isUnreachable?.(node) !== true);
  return nodes.length === 0 ? [] : [{ ...problem, nodes }];
}

/** A field for each zone, with its `ZoneLoad`, and one for each spare that has a zone. */
function zoneFields(facts: RingFacts, list: ListIds): Record<string, string> {
  const fields: Record<string, string> = {};
  for (const [i, { zone, sharePerNode, withoutQuorum, nodes }] of liveZoneLoads(facts).entries())
    fields[`zone_${i + 1}`] = `${zone} ${sharePerNode} ${withoutQuorum} ${list(nodes)}`;
  for (const [i, { node, zone }] of spareZones(facts).entries())
    fields[`spare_${i + 1}`] = `${zone} ${list([node])}`;
  return fields;
}

/** Returns the log lines about zones, as a map from each text to the name of its event. */
export function zoneNotices(facts: RingFacts, list: ListIds): Map<string, string> {
  const notices = new Map<string, string>();
  for (const { node, zone } of spareZones(facts))
    notices.set(`${list([node])} is in zone ${zone}, and is not an owner`, 'spareZone');
  for (const warning of zoneWarnings(facts))
    notices.set(`warning: ${zoneAdvice(warning, list).join(' ')}`, 'zoneWarning');
  return notices;
}

function ringHealth({ state }: RingFacts, problems: DiagnosedProblem[], warns: boolean): string {
  if (problems.some(isBlocking)) return 'blocked';
  if (problems.length > 0) return 'degraded';
  if (isMoving(state)) return 'changing';
  return warns ? 'degraded' : 'ok';
}

function zoneAdvice({ cause, nodes, zones, isPending }: ZoneWarning, list: ListIds): Advice {
  const ids = list(nodes);
  const names = zones.join(' ');
  const loss = `${isPending === true ? 'After the ring change, the' : 'The'} loss of zone ${names} (${ids})`;
  switch (cause) {
    case 'outage':
      return [
        `Without ${ids}, keys need each of these zones for their quorum: ${names}.`,
        'Keep the nodes of these zones running.',
      ];
    case 'noZone':
      return [
        `These nodes have no zone: ${ids}. Each counts as a zone of its own, so two replicas of a key may fail together.`,
        'Replace each owner among them with a new node that has --spare and --zone, and stop the others.',
      ];
    case 'similarNames':
      return [
        `These zones differ only in case: ${names} (${ids}). They count as separate zones, so two replicas of a key may fail together.`,
        'Replace each node whose --zone is misspelled.',
      ];
    case 'holdsQuorum':
      return [
        `${loss} would leave keys without a quorum, and could lose acknowledged writes.`,
        'Add an owner in a zone that has none.',
      ];
    case 'holdsMajority':
      return [
        `${loss} would stop ring changes and fail every health check, because the other owners are not a majority.`,
        'Add owners in the other zones.',
      ];
  }
}

function adviceFor({ cause, nodes }: DiagnosedProblem, facts: RingFacts, list: ListIds): Advice {
  const ids = list(nodes);
  const first = list(nodes.slice(0, 1));
  const restart = `Restart ${ids}. If a node is running but shown as down, check its log. If a node is permanently lost, run:`;
  const outage = (effect: string): Advice => {
    const problem = `These nodes are down: ${ids}. ${effect}`;
    // The forced removal of a running node can split the cluster.
    const running = nodes.filter((node) => isRunning(node, facts));
    if (running.length === 0) return [problem, restart, `owners force-remove ${ids}`];
    return [
      problem,
      `However, these only appear to be down, so do not force-remove them: ${list(running)}. Fix the --advertise addresses or the network instead.`,
    ];
  };
  switch (cause) {
    case 'noMajority': {
      const lost = unavailableFraction(facts);
      const keys = lost === 0 ? '' : `${formatPercent(lost)} of the key space has no quorum. `;
      return outage(
        `${keys}The ring cannot change, because no quorum of ring members is available.`,
      );
    }
    case 'noQuorum':
      return outage(
        `${formatPercent(unavailableFraction(facts))} of the key space has no quorum, and ring changes that affect those keys cannot finish.`,
      );
    case 'movementStuck': {
      const advice = outage(
        'The ring change cannot finish, because a node that must receive data is down.',
      );
      const command = cancelCommand(facts, list);
      if (command === undefined) return advice;
      return [
        advice[0],
        `Restart ${ids}. If that is impossible, cancel the change, which loses no data, and then replace each lost owner with a spare. Use owners force-remove only as a last resort. To cancel the change, run:`,
        command,
      ];
    }
    case 'unreachable':
      return [
        `These nodes are running, but their peers cannot reach them: ${nodes.map((node) => withAddress(node, facts, list)).join(', ')}.`,
        nodes.every((node) => participantsOf(facts.state).includes(node))
          ? FIX_ADDRESS
          : `${FIX_ADDRESS} A new node then joins the ring by itself, unless it is a spare or its join was canceled.`,
      ];
    case 'pendingUnavailable':
      return changeCostAdvice(facts, list);
    case 'rebuildStuck':
      return outage(
        `A node cannot finish rebuilding its data, because a source replica is down. ${describeQuorums(facts)}.`,
      );
    case 'joinerDown':
      return [
        `These nodes are down: ${ids}. A node cannot finish joining the ring while it is down.`,
        restart,
        `owners remove ${ids}`,
      ];
    case 'ownerDown': {
      const zone = facts.ring.ownerOf(nodes[0]!)?.zone;
      const flags = zone === undefined ? '--spare' : `--spare --zone ${zone}`;
      return [
        `These nodes are down: ${ids}. ${describeQuorums(facts)}, ${failingFraction(facts) === 0 ? 'but' : 'and'} deleted and expired keys cannot be purged.`,
        `Restart ${ids}. If that is impossible, start a new node with ${flags}, then run the following command, replacing NEW with its ID:`,
        `owners replace ${first} NEW`,
      ];
    }
    case 'leaverDown':
      return [
        `These nodes are down: ${ids}. ${describeQuorums(facts)}.`,
        'Wait for the ring change to finish.',
      ];
    case 'votesLost':
      return [
        `These nodes lost their data directories and cannot vote on ring changes: ${ids}. The ring cannot change, because no quorum of ring members is available.`,
        'Run:',
        'owners reset-votes',
      ];
    case 'noVote':
      return [
        `These nodes lost their data directories and cannot vote on ring changes: ${ids}.`,
        'These nodes regain their votes once a quorum of the other ring members is available.',
      ];
    case 'diskStalled':
      return [
        `The disks of these nodes have stalled: ${ids}. These nodes store no writes, so stopping another node can make keys unavailable.`,
        `Check the disks of ${ids}, and keep the other nodes running.`,
      ];
    case 'noSpace':
      return [
        `The disks of these nodes are full: ${ids}. These nodes store no writes, so stopping another node can make keys unavailable.`,
        `Free disk space on ${ids}, and keep the other nodes running. The next stored write clears this warning.`,
      ];
    case 'streamStalled':
      return [
        `The ring change has stalled, because these nodes receive no data from the replicas that they need: ${ids}.`,
        `Find those replicas in the logs of ${ids}. Check their disks and their connections to ${ids}.`,
      ];
    case 'keysBlocked':
      return [
        `Commands for some keys keep failing on these nodes, although a quorum is connected: ${ids}.`,
        `Find the keys' digests and the reasons in the logs of ${ids}.`,
      ];
    case 'diskFull':
      return [`The ring state cannot be written to disk on ${ids}.`, `Free disk space on ${ids}.`];
    case 'memoryFull':
      return [
        `These nodes are over their memory limit: ${ids}. Ring changes and rebuilds that stream keys to these nodes may not finish.`,
        `Delete keys, or restart ${ids} with a higher memory limit.`,
      ];
    case 'needsSalvage':
      return [
        `Data on ${ids} is damaged or missing, and too few replicas are intact to rebuild it. Commands for the affected keys fail.`,
        `Keep the *.damaged-* files, and start any node that is down. If the problem remains, stop ${ids}, run the salvage command on each data directory, and restart. This recovers what is readable, and accepts the loss of the rest.`,
      ];
    case 'rebuilding':
      if (participantsOf(facts.state).length === 1) {
        return [
          `Data on ${ids} is damaged or missing, and there is no other replica to rebuild it from.`,
          (facts.members?.length ?? 1) === 1
            ? `Stop ${ids} and run the salvage command on its data directory.`
            : 'Start any node that is down, and salvage any that is damaged. If the problem remains, every copy of the ring is lost: stop all nodes, and run fork and then salvage on each data directory to read what is left.',
        ];
      }
      return [
        `Rebuilding from other replicas: ${ids}.`,
        'Keep the other nodes running until the rebuild finishes.',
      ];
    case 'tooFewOwners':
      return [`Each key has only ${nodes.length} of ${facts.replicas} replicas.`, ADD_NODES];
    case 'removedNodeUp':
      return [
        `These nodes were force-removed but are still running: ${ids}. The cluster ignores their data.`,
        `Stop ${ids}. Alternatively, to discard a node's data and add it back to the ring, run:`,
        `owners add ${first}`,
      ];
  }
}

function describeQuorums(facts: RingFacts): string {
  const share = failingFraction(facts);
  return share === 0
    ? 'Every key still has a quorum'
    : `Up to ${formatPercent(share)} of the key space has no quorum`;
}

/** Returns the warning of the health check, if a ring change endangers the quorum of some keys. */
export function changeCostWarning(facts: RingFacts, list: ListIds): string | undefined {
  return changeCostOf(facts).nodes.length === 0
    ? undefined
    : changeCostAdvice(facts, list).join(' ');
}

/** Returns what to do for a node that is no spare, but is neither on the ring nor joining it. */
export function outsiderWarning(
  { state }: RingFacts,
  self: Address,
  list: ListIds,
): string | undefined {
  if (isMoving(state) || isOwner(state, self)) return undefined;
  return `This node is not joining the ring. After a canceled join or a removal, it stays outside until you run: owners add ${list([self])}`;
}

function changeCostAdvice(facts: RingFacts, list: ListIds): Advice {
  const { nodes, lost, atRisk } = changeCostOf(facts);
  const ids = list(nodes);
  const effects = [
    ...(lost > 0 ? [`${formatPercent(lost)} of the key space has no quorum`] : []),
    ...(atRisk > 0
      ? [`${formatPercent(atRisk)} of the key space would lose its quorum with one more failure`]
      : []),
  ];
  const problem = `The ring change makes quorums depend on these unavailable nodes: ${ids}. As a result, ${effects.join(', and ')}.`;
  const fix = `Keep the other nodes running, and bring back ${ids}.`;
  const command = cancelCommand(facts, list);
  if (command === undefined) return [problem, fix];
  return [problem, `${fix} Or cancel the change, which loses no data:`, command];
}

/** A forced removal cannot be canceled. */
function cancelCommand({ state }: RingFacts, list: ListIds): string | undefined {
  const [member] = state.moving;
  if (member === undefined || forcedLeavers(state).length > 0) return undefined;
  return `owners ${isOwner(state, member) ? 'add' : 'remove'} ${list([member])}`;
}

/** Returns why a running node cannot be added to the ring, if its peers cannot reach it. */
export function describeUnreachable(
  node: Address,
  facts: RingFacts,
  list: ListIds,
): string | undefined {
  const isCutOff = facts.isUp(node) && facts.isConnected?.(node) === false;
  if (!isCutOff && facts.isUnreachable?.(node) !== true) return undefined;
  return `cannot reach ${withAddress(node, facts, list)}; check that it is running, and that its --advertise address is right`;
}

/** Whether a node exchanges greetings with this one, whatever the failure detector says. */
export function isRunning(node: Address, facts: RingFacts): boolean {
  const { isConnected, isUnreachable, conditionsOf } = facts;
  // A connection can seem to outlast a node that has stopped in good order.
  if (conditionsOf(node).includes('stopping')) return false;
  return isConnected?.(node) === true || isUnreachable?.(node) === true;
}

function withAddress(node: Address, { contactOf }: RingFacts, list: ListIds): string {
  return `${list([node])} at ${addressOf(contactOf!(node)!)}`;
}

const FIX_ADDRESS =
  'Restart each with the right address in --advertise, or allow connections to that address.';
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
  const layout = spansZones(facts) ? layoutWarnings({ ...facts, state: forced }) : [];
  return [
    `This removes ${ids} from the ring without copying the data stored there. Remaining nodes: ${list(remaining)}. No files are deleted.`,
    ...lossWarnings(facts),
    ...layout.map((each) => zoneAdvice(each, list).join(' ')),
    ...(canceled.length > 0
      ? [`The pending ring changes of these nodes will be canceled: ${list(canceled)}.`]
      : []),
    ...(remaining.length < replicas
      ? [`Each key will have only ${remaining.length} of ${replicas} replicas. ${ADD_NODES}`]
      : []),
    `Shut down ${ids} and prevent any automatic restart. A node that is partitioned rather than stopped may keep accepting writes, and those writes will be lost.`,
  ];
}

const RESET_WARNINGS = [
  'This command restores the votes of ring members that lost their data directories. No keys or files are deleted.',
  'If a ring change was recorded only in the lost data directories, the change and the keys that it moved will be discarded. Before you continue, start every node that may have joined the ring.',
  'Writes that were stored only in the lost data directories will not be recovered.',
];

function lossWarnings(facts: RingFacts): string[] {
  const { atRisk, lost } = exposureOf(facts);
  if (atRisk === 0) {
    return [
      'Every acknowledged write has a surviving copy, unless a remaining node also lost data.',
    ];
  }
  const stale = `${formatPercent(atRisk)} of the key space is at risk: acknowledged writes and deletes that no remaining replica has stored will be lost.`;
  if (lost === 0) return [stale];
  return [
    stale,
    `${formatPercent(lost)} of the key space has no intact replica, so all keys in those token ranges may be lost.`,
  ];
}

/** Formats a fraction as a percentage. Rounds up, so that a data loss is never understated. */
function formatPercent(share: number): string {
  return formatShortPercent(share, 0, Math.ceil);
}
