/**
 * Executes an operator's request to remove nodes from the ring by force, and guards against
 * removing live nodes.
 */

import type { Address } from '../../../host/base/address';
import type { Host } from '../../../host/host';
import { forcedState, validateForcedChange, isForcedSince } from './forced-change';
import type { RejectedChange } from './change-queue';
import type { RingConsensus } from './ring-consensus';
import type { ForcePrepare, RingMessage } from './ring-messages';
import { participantsOf } from './ring-state';
import { recordEvent } from '../../../host/base/events';

/**
 * For how many retry periods the nodes named in a forced removal are probed, to confirm that they
 * are down. The failure detector alone is not enough, because a node that has just started
 * considers all peers down.
 */
const PROBE_PERIODS = 2;
/**
 * Retry periods after which a forced removal is abandoned, so that it cannot take effect long after
 * the operator confirmed it.
 */
const TIMEOUT_PERIODS = 10;

interface ForceOptions {
  readonly replicas: number;
  readonly isUp: (node: Address) => boolean;
}

interface ForceRequest {
  readonly members: readonly Address[];
  /** The ring's epoch at the time when the operator requested the forced removal. */
  readonly epoch: number;
  /**
   * The number of retry periods that have passed since the operator requested the forced removal.
   */
  age: number;
}

export class ForceRequests {
  private request: ForceRequest | undefined;

  constructor(
    private readonly host: Host,
    private readonly consensus: RingConsensus,
    private readonly options: ForceOptions,
  ) {}

  get isPending(): boolean {
    return this.request !== undefined;
  }

  /** Starts a request to remove `members` by force, replacing any earlier request. */
  begin(members: readonly Address[]): void {
    this.end();
    this.request = { members, epoch: this.consensus.newest.epoch, age: 0 };
    this.probe();
  }

  /**
   * Proposes the forced removal through Paxos, once probing has confirmed that the nodes are down.
   * If a competing proposal wins, the next call proposes the removal again.
   */
  propose(): void {
    const { request, consensus, host } = this;
    if (request === undefined || consensus.isForcing) return;
    const { members, epoch, age } = request;
    const { newest } = consensus;
    if (isForcedSince(newest, epoch, members)) {
      this.end();
      return;
    }
    // Skip nodes that another ring change has removed since the request was made.
    const remaining = participantsOf(newest).filter((node) => members.includes(node));
    const refused = validateForcedChange(
      newest,
      newest.epoch === epoch ? members : remaining,
      this.options.isUp,
    );
    if (refused !== undefined) this.abandon(refused);
    else if (members.length === 0 || age >= PROBE_PERIODS) {
      const state = forcedState(newest, members, this.options.replicas);
      consensus.force({ ...state, coordinator: host.self, boot: host.boot }, members);
    }
  }

  onRetry(): void {
    if (this.request === undefined) return;
    const member = this.consensus.awaited[0] ?? this.host.self;
    if (++this.request.age < TIMEOUT_PERIODS) this.probe();
    else this.abandon({ member, reason: 'it did not agree in time' });
  }

  /**
   * Handles the Paxos prepare request of a forced removal. Vetoes the removal if this node sees any
   * of the nodes to be removed as up, since the proposer may merely be partitioned from them.
   */
  onPrepare(from: Address, prepare: ForcePrepare): void {
    const member = prepare.members.find(this.options.isUp);
    if (member === undefined) this.consensus.onMessage(from, prepare);
    else {
      const veto: RingMessage = { kind: 'ringForceVeto', member };
      this.host.send(from, veto);
    }
  }

  onSeenUp(member: Address): void {
    if (this.request?.members.includes(member) === true)
      this.abandon({ member, reason: 'it is up' });
  }

  private probe(): void {
    for (const member of this.request!.members) this.consensus.probe(member);
  }

  private abandon(refused: RejectedChange): void {
    // Do not abandon the forced removal after Paxos accept requests have been sent, because it may
    // still take effect.
    if (this.consensus.isForcing && this.consensus.hasSentAccept) return;
    this.end();
    recordEvent(this.host, { kind: 'moveRefused', ...refused });
  }

  private end(): void {
    this.request = undefined;
    if (this.consensus.isForcing) this.consensus.withdraw();
  }
}
