/** Validates operators' ring commands, submits them to the node, and reports their outcomes. */

import { type Address, nodeName, type NodeName, parseAddress } from '../../host/base/address';
import type { RecordedEvent } from '../../host/base/message';
import type { NodeStatus } from '../../node/node';
import { diagnose, type RingFacts } from '../../hash-table/ring/diagnosis';
import { validateForcedChange, isForcedSince } from '../../hash-table/ring/consensus/forced-change';
import type { RejectedChange } from '../../hash-table/ring/consensus/change-queue';
import type { RingRejectionReason, RingEvent } from '../../hash-table/ring/consensus/ring-events';
import type { ForceCommand, RingCommand } from '../../hash-table/ring/consensus/ring-messages';
import { participantsOf } from '../../hash-table/ring/consensus/ring-state';
import type { RingStatus } from '../../hash-table/ring/ring-status';
import type { Info } from '../../node/redis/commands/info';
import {
  changeCostWarning,
  describeRingRejection,
  describeUnreachable,
  diagnosisFields,
  forceWarnings,
  isRunning,
  type ListIds,
  outsiderWarning,
  zoneNotices,
} from './ring-advice';
import type {
  ForcePlan,
  OwnerChange,
  RingControl,
  RingOutcome,
} from '../../node/redis/commands/ring-control';

export interface OperatorAccess {
  readonly self: Address;
  readonly isSpare?: boolean | undefined;
  status(): NodeStatus;
  facts(): RingFacts;
  /** The cluster section of INFO, which RING STATUS includes. */
  info(): Info[string];
  /** Maps the ID of every known node, including this one, to its address. */
  ids(): ReadonlyMap<string, Address>;
  command(command: RingCommand | ForceCommand): void;
  readonly log?: ((event: string, text: string) => void) | undefined;
}

interface PendingRingRequest {
  readonly command: RingCommand | ForceCommand;
  /**
   * Returns the error message if the rejected ring change is this request's, and otherwise
   * undefined.
   */
  readonly rejection: (refused: RejectedChange) => string | undefined;
  readonly hasStarted: () => boolean;
  readonly end: (outcome: RingOutcome) => void;
}

/**
 * How long to wait for the ring owners to agree on a change before reporting an unknown outcome.
 */
const DECISION_TIMEOUT_MS = 5_000;
/**
 * How long to wait for the outcome of a forced ring change. This is longer than the node's own
 * default timeout for the change, so the operator normally gets a definite result.
 */
const FORCED_DECISION_TIMEOUT_MS = 30_000;
/** Zones are logged this long after a change, so that nodes that start together cause no warning. */
const ZONE_LOG_DELAY_MS = 1_000;
/** A new node has normally begun to join within a fraction of this time. */
const JOIN_WAIT_MS = 10_000;
const UNDECIDED =
  'the ring members have not agreed on the change yet; this node will keep proposing it. To see the cause, run "owners" or RING STATUS';

/**
 * Error messages for rejected forced ring changes. Each takes the ID of the node that caused the
 * rejection.
 */
const FORCE_REJECTIONS: Partial<Record<RingRejectionReason, (id: string) => string>> = {
  'it is up': (id) => `${id} is up and cannot be force-removed; use "owners remove" instead`,
  'it is down and was not named': (id) =>
    `${id} is down; start it, or add it to the "owners force-remove" command`,
  'it did not agree in time': (id) =>
    `${id} did not confirm the ring change in time; check that it is reachable, has free disk space and runs the same ringsim version`,
};

export class RingOperator implements RingControl {
  private readonly pending = new Set<PendingRingRequest>();
  private loggedNotices = new Map<string, string>();
  private logTimer: NodeJS.Timeout | undefined;
  private readonly joinTimer: NodeJS.Timeout;
  private hadTimeToJoin = false;

  constructor(private readonly node: OperatorAccess) {
    this.joinTimer = setTimeout(() => {
      this.hadTimeToJoin = true;
      const warning = this.outsiderWarning();
      if (warning !== undefined) node.log?.('outsideRing', `warning: ${warning}`);
    }, JOIN_WAIT_MS).unref();
  }

  status(): Info[string] {
    // Find the nodes that the current ring change is still waiting for. Use `status()` for this,
    // because it includes the progress that other nodes have reported.
    const awaited =
      this.node.status().ring!.movement?.awaited.map((name) => parseAddress(name)!) ?? [];
    const facts = { ...this.node.facts(), awaited };
    return { ...this.node.info(), ...diagnosisFields(facts, this.list) };
  }

  healthWarning(): string | undefined {
    return changeCostWarning(this.node.facts(), this.list) ?? this.outsiderWarning();
  }

  change(change: OwnerChange, done: (outcome: RingOutcome) => void): void {
    const problem = this.validateChange(change);
    if (problem !== undefined) {
      done({ outcome: 'refused', reason: problem });
      return;
    }
    const ids = this.node.ids();
    const member = ids.get(change.member)!;
    const replaced = change.kind === 'replace' ? ids.get(change.replaced)! : undefined;
    const willOwn = (address: Address) => willBeOwner(this.node.status().ring!, nodeName(address));
    this.submit(DECISION_TIMEOUT_MS, {
      command: toRingCommand(change.kind, member, replaced),
      rejection: ({ member: about, reason }) =>
        [member, replaced].includes(about) && !(reason in FORCE_REJECTIONS)
          ? describeRingRejection(reason)
          : undefined,
      hasStarted: () =>
        willOwn(member) === (change.kind !== 'remove') &&
        (replaced === undefined || !willOwn(replaced)),
      end: done,
    });
  }

  planForce(ids: readonly string[]): ForcePlan {
    const reason = this.validateForce(ids);
    if (reason !== undefined) return { outcome: 'refused', reason };
    const warnings = forceWarnings(this.node.facts(), this.addressesOf(ids), this.list);
    return { outcome: 'planned', warnings };
  }

  force(ids: readonly string[], done: (outcome: RingOutcome) => void): void {
    const reason = this.validateForce(ids);
    if (reason !== undefined) {
      done({ outcome: 'refused', reason });
      return;
    }
    const members = this.addressesOf(ids);
    const { epoch } = this.node.facts().state;
    this.submit(FORCED_DECISION_TIMEOUT_MS, {
      command: { kind: 'forceRemove', members },
      rejection: (refused) =>
        refused.reason in FORCE_REJECTIONS ? this.forceRejection(refused) : undefined,
      hasStarted: () => isForcedSince(this.node.facts().state, epoch, members),
      end: done,
    });
  }

  /**
   * Completes pending requests when the node starts or rejects their ring change. The caller must
   * pass in every event that the node records.
   */
  onEvent(event: RecordedEvent): void {
    const isDown = event.kind === 'removed' || event.kind === 'left';
    // A warning may have ended unnoticed, because the end of a peer's rebuild is not an event.
    if (isDown) this.loggedNotices.clear();
    if (isDown || event.kind === 'joined' || event.kind === 'ringChanged')
      this.logTimer ??= setTimeout(() => {
        this.logZones();
      }, ZONE_LOG_DELAY_MS).unref();
    const ofRing = event as RingEvent;
    if (ofRing.kind === 'ringChanged') this.completeStarted();
    if (ofRing.kind !== 'moveRefused') return;
    for (const { rejection, end } of this.pending) {
      const reason = rejection(ofRing);
      if (reason !== undefined) end({ outcome: 'refused', reason });
    }
  }

  close(): void {
    clearTimeout(this.logTimer);
    clearTimeout(this.joinTimer);
    for (const { end } of this.pending)
      end({
        outcome: 'unknown',
        reason: 'this node is shutting down; check RING STATUS on another node',
      });
  }

  private outsiderWarning(): string | undefined {
    const { self, isSpare } = this.node;
    if (isSpare === true || !this.hadTimeToJoin) return undefined;
    return outsiderWarning(this.node.facts(), self, this.list);
  }

  private logZones(): void {
    if (this.node.log === undefined) return;
    const notices = zoneNotices(this.node.facts(), this.list);
    for (const [text, event] of notices)
      if (!this.loggedNotices.has(text)) this.node.log(event, text);
    this.loggedNotices = notices;
    this.logTimer = undefined;
  }

  private submit(timeoutMs: number, request: PendingRingRequest): void {
    const timeout = setTimeout(() => {
      pending.end({ outcome: 'unknown', reason: UNDECIDED });
    }, timeoutMs);
    const pending: PendingRingRequest = {
      ...request,
      end: (outcome) => {
        clearTimeout(timeout);
        if (this.pending.delete(pending)) request.end(outcome);
      },
    };
    this.pending.add(pending);
    this.node.command(request.command);
    this.completeStarted();
  }

  /**
   * Maps all known node IDs to addresses. A ring owner whose ID this node has not learned is listed
   * under its internal name, as in RING STATUS.
   */
  private idsWithOwners(): ReadonlyMap<string, Address> {
    const ids = this.node.ids();
    const known = new Set(ids.values());
    const unnamed = participantsOf(this.node.facts().state).filter((node) => !known.has(node));
    return new Map([...unnamed.map((node) => [nodeName(node), node] as const), ...ids]);
  }

  private addressesOf(ids: readonly string[]): Address[] {
    const known = this.idsWithOwners();
    return [...new Set(ids)].map((id) => known.get(id)!);
  }

  private readonly list: ListIds = (nodes) => {
    const ids = new Map([...this.node.ids()].map(([id, node]) => [node, id]));
    return nodes
      .map((node) => ids.get(node) ?? nodeName(node))
      .sort()
      .join(' ');
  };

  private validateForce(ids: readonly string[]): string | undefined {
    if ([...this.pending].some(({ command }) => command.kind === 'forceRemove')) {
      return 'another force-remove or reset-votes is in progress; wait for it to finish';
    }
    const unknown = checkUnknownIds(ids, this.idsWithOwners());
    if (unknown !== undefined) return unknown;
    const facts = this.node.facts();
    const refused = validateForcedChange(facts.state, this.addressesOf(ids), facts.isUp);
    if (refused !== undefined) return this.forceRejection(refused);
    const running = this.addressesOf(ids).find((node) => isRunning(node, facts));
    if (running !== undefined)
      return `${this.list([running])} only appears to be down; fix the --advertise addresses or the network, or stop that node first`;
    const isNeeded = ids.length > 0 || diagnose(facts).some(({ cause }) => cause === 'votesLost');
    return isNeeded
      ? undefined
      : 'reset-votes is not needed, because a quorum of ring members can still vote';
  }

  private forceRejection({ member, reason }: RejectedChange): string {
    if (reason === 'too few owners would be left')
      return 'no nodes would remain on the ring; restore a node from a backup first';
    const id = this.list([member]);
    return FORCE_REJECTIONS[reason]?.(id) ?? `${id} is not an owner`;
  }

  /** Reports success for each pending operator request whose ring change has started. */
  private completeStarted(): void {
    for (const { hasStarted, end } of this.pending) if (hasStarted()) end({ outcome: 'begun' });
  }

  /**
   * Returns an error message if the ring change is invalid. Validating it here gives the operator
   * an immediate error, whereas the ring protocol would reject it late or not at all.
   */
  private validateChange(change: OwnerChange): string | undefined {
    const ids = this.node.ids();
    const { members, ring } = this.node.status();
    const named = change.kind === 'replace' ? [change.replaced, change.member] : [change.member];
    const unknown = checkUnknownIds(named, ids);
    if (unknown !== undefined) return unknown;
    const nameOf = (id: string) => nodeName(ids.get(id)!);
    const isChanging = (id: string) =>
      pendingChanges(ring!).some(({ member, replaces }) => [member, replaces].includes(nameOf(id)));
    const leaving = change.kind === 'replace' ? change.replaced : change.member;
    if (change.kind !== 'add' && !isChanging(leaving) && !willBeOwner(ring!, nameOf(leaving))) {
      return `${leaving} is not an owner`;
    }
    if (change.kind === 'remove') return undefined;
    const { member } = change;
    // Adding an owner that is leaving cancels its removal, for which it need not be up.
    const isLeaving = ring!.owners.includes(nameOf(member)) && isChanging(member);
    const unreachable = describeUnreachable(ids.get(member)!, this.node.facts(), this.list);
    if (!isLeaving && unreachable !== undefined) return unreachable;
    if (!isLeaving && !members.includes(nameOf(member))) return `${member} is down; start it first`;
    if (!isChanging(member)) {
      return willBeOwner(ring!, nameOf(member)) ? `${member} is already an owner` : undefined;
    }
    return change.kind === 'add'
      ? undefined
      : `${member} is already joining or leaving; wait for that change to finish`;
  }
}

function checkUnknownIds(
  named: readonly string[],
  ids: ReadonlyMap<string, Address>,
): string | undefined {
  const unknown = named.find((id) => !ids.has(id));
  if (unknown === undefined) return undefined;
  return `unknown node ${unknown}; known nodes: ${[...ids.keys()].sort().join(' ')}`;
}

function toRingCommand(
  kind: OwnerChange['kind'],
  member: Address,
  replaced: Address | undefined,
): RingCommand {
  if (replaced !== undefined) return { kind: 'replaceOwner', member, replaced };
  return { kind: kind === 'remove' ? 'removeOwner' : 'addOwner', member };
}

function pendingChanges({ movement, next }: RingStatus): RingStatus['next'] {
  return movement === undefined ? next : [movement, ...next];
}

/** Whether a node will be an owner once all current and queued changes finish. */
function willBeOwner(ring: RingStatus, name: NodeName): boolean {
  const last = pendingChanges(ring).findLast(
    ({ member, replaces }) => member === name || replaces === name,
  );
  if (last === undefined) return ring.owners.includes(name);
  return last.member === name && last.change === 'comes';
}
