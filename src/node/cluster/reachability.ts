/**
 * Checks that a node's peers can reach it. A reply to a greeting does not show that, because it returns
 * on the node's own connection. Only messages go to its advertised address.
 */

import { type Address, nodeName } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import type { Host } from '../../host/host';
import { RING_PROBE } from '../../hash-table/ring/consensus/ring-messages';
import { ROUND_TICKS, SILENCE_TICKS } from './greeting';
import type { IdentityStore } from './identity-store';
import type { NodeSession } from './session';

/** A peer is probed once it has been silent for this long. */
const PROBE_AFTER_TICKS = 1_000;
/** A connected peer is reported after this many rounds of silence. */
const REPORT_ROUNDS = 5_000 / ROUND_TICKS;
/** An owner without a connection may have crashed, so the failure detector gets time to remove it. */
const DETECTION_ROUNDS = 30_000 / ROUND_TICKS;

export class Reachability {
  /** Whether some peer has been reported as unable to reach this node. */
  isUnreachable = false;
  /** Once the check has ended, it is not repeated until the node restarts. */
  hasEnded = false;
  private readonly heardAt = new Map<Address, number>();
  private readonly unansweredRounds = new Map<Address, number>();

  /** @param isUp whether the failure detector considers a node up */
  constructor(
    private readonly host: Host,
    private readonly session: NodeSession,
    private readonly identityStore: IdentityStore,
    private readonly isUp: (node: Address) => boolean,
  ) {}

  onMessage(from: Address): void {
    if (!this.hasEnded && from !== this.host.self) this.heardAt.set(from, this.session.now);
  }

  /**
   * Runs one round of the check for a node outside the ring. It passes once every owner that seems to be
   * running has been heard from, and those are a majority.
   * @returns the owners that can be asked for a ring change, which are none unless the check passes
   */
  check(owners: readonly Address[]): Address[] {
    const { peers } = this.identityStore;
    const isRunning = (node: Address) => peers.isConnected(node) || this.isUp(node);
    const isHeard = (node: Address) => this.silenceOf(node) < SILENCE_TICKS;
    // All peers are probed, because the answer is their ring, and `owners` may be outdated.
    for (const { number } of peers.present) {
      if (isRunning(number) && this.silenceOf(number) >= PROBE_AFTER_TICKS)
        this.host.send(number, RING_PROBE);
    }
    const silent = owners.filter((owner) => isRunning(owner) && !isHeard(owner));
    this.report(owners, silent, 'cannot join the ring');
    const able = owners.filter(
      (owner) => isHeard(owner) && peers.isConnected(owner) && this.isUp(owner),
    );
    return silent.length === 0 && 2 * able.length > owners.length ? able : [];
  }

  /** Runs one round for an owner. Peers write to it unprompted, and any message proves its address. */
  checkAsOwner(): void {
    if (this.heardAt.size > 0) {
      this.end();
      return;
    }
    const { peers } = this.identityStore;
    const all = peers.all.map(({ number }) => number);
    const connected = all.filter((peer) => peers.isConnected(peer));
    this.report(all, connected, 'cannot work with the other nodes');
  }

  end(): void {
    this.hasEnded = true;
    this.isUnreachable = false;
  }

  private silenceOf(node: Address): number {
    return this.session.now - (this.heardAt.get(node) ?? -Infinity);
  }

  private report(nodes: readonly Address[], silent: readonly Address[], effect: string): void {
    const { session, unansweredRounds: rounds } = this;
    for (const node of nodes)
      rounds.set(node, silent.includes(node) ? (rounds.get(node) ?? 0) + 1 : 0);
    const { peers } = this.identityStore;
    const unable = silent.filter(
      (node) => rounds.get(node)! >= (peers.isConnected(node) ? REPORT_ROUNDS : DETECTION_ROUNDS),
    );
    this.isUnreachable = unable.length > 0;
    if (!this.isUnreachable) return;
    const ids = unable.map((node) => peers.get(node)?.id ?? nodeName(node));
    session.report(
      'waiting',
      `${effect}, because ${ids.sort().join(', ')} cannot reach this node at ${addressOf(session.options.address)}. Restart it with the right address in --advertise, or allow connections to that address`,
    );
  }
}
