/**
 * The logic of a server node, without I/O. The node finds or creates its cluster, passes the
 * startup checks, and then serves requests.
 */

import type { TimerKind } from '../../host/host';
import { ActiveNode } from './active-node';
import { Bootstrap } from './bootstrap';
import type { NodeBoundary, NodeInput } from './boundary';
import type { ClusterHost, ClusterNodeOptions } from './cluster-host';
import { executeCommand } from './commands';
import { ROUND_TICKS } from './greeting';
import type { Candidate, Identity, StoredIdentity } from './identity';
import { IdentityStore } from './identity-store';
import { MemberHandshake } from './member-handshake';
import { type NodeQueries, queriesOf } from './queries';
import { SEEDS_MAX } from './seeds';
import { randomId, NodeSession } from './session';

const ROUND: TimerKind = { name: 'greetingRound', layer: 'membership' };

export class ClusterNode implements NodeBoundary {
  readonly session: NodeSession;
  /** The components that serve requests; undefined until the node has passed its startup checks. */
  active: ActiveNode | undefined;
  queries: NodeQueries | undefined;
  /** Called before the components start, so that the simulator can observe them. */
  onActivated: ((active: ActiveNode) => void) | undefined;
  /**
   * The handler of the current startup phase. Undefined while a node with an empty data directory
   * is saving its initial identity.
   */
  private phase: Bootstrap | MemberHandshake | undefined;
  /** Whether the data directory was empty at the start. */
  private isNew = false;

  constructor(
    private readonly host: ClusterHost,
    options: ClusterNodeOptions,
  ) {
    this.session = new NodeSession(host, options);
  }

  handle(input: NodeInput): void {
    const { host, active, phase } = this;
    switch (input.kind) {
      case 'message':
        if (this.queries?.isAdmitted(input.from, input.session) === true)
          active!.onMessage(input.from, input.message);
        return;
      case 'ownMessage':
        active?.onMessage(active.host.self, input.message);
        return;
      case 'command':
        executeCommand(active!, input, (reply) => {
          host.reply(input.id, reply);
        });
        return;
      case 'timer':
        this.onTimer(input.timer, input.data, input.lagTicks);
        return;
      case 'disk':
        active?.onDisk(input.token, input.result);
        return;
      case 'greeting':
        host.reply(input.id, phase?.onGreeting(input.greeting));
        return;
      case 'greetingReply':
        phase?.onReply(input.contact, input.reply);
        active?.drain.onReply(input.reply);
        return;
      case 'disconnected':
        phase?.onDisconnected(input.contact, input.rejection);
        return;
      case 'resolved':
        this.onResolved(input.name, input.addresses);
        return;
      case 'saved':
        this.session.onSaved(input.count);
        return;
      case 'saveFailed':
        // An active node keeps serving while the host retries.
        if (active !== undefined) return;
        if (input.isFull !== true || this.isNew) host.halt(input.reason);
        this.session.report('waiting', 'waiting for disk space to write node.json');
        return;
      case 'start':
        this.start(input.stored);
    }
  }

  private start(stored: StoredIdentity | undefined): void {
    const { host, session } = this;
    host.setTimer(ROUND_TICKS, ROUND);
    session.seeds.onRound();
    if (stored === undefined) {
      this.isNew = true;
      // Save the storage id before bootstrapping, so that a founding node that restarts midway is
      // not mistaken for one that has lost its data.
      const candidate = { id: session.options.id, storageId: randomId(host.random), rejoin: [] };
      session.save(candidate, () => {
        this.beginBootstrap(candidate);
      });
    } else if ('cluster' in stored) this.beginMemberHandshake(stored);
    else this.beginBootstrap({ ...stored, id: session.options.id });
  }

  private onResolved(name: string, addresses: readonly string[]): void {
    if (this.session.seeds.onResolved(name, addresses)) return;
    this.session.report(
      'waiting',
      `ignoring the DNS answer for ${name}, which expands to more than ${SEEDS_MAX} addresses`,
    );
  }

  private onTimer(kind: TimerKind, data: number, lagTicks = 0): void {
    if (kind !== ROUND) {
      this.active?.node.onTimer(kind, data);
      return;
    }
    this.host.setTimer(ROUND_TICKS, ROUND);
    this.session.seeds.onRound();
    this.phase?.onRound();
    this.active?.onRound(lagTicks);
  }

  private beginBootstrap(candidate: Candidate): void {
    this.phase = new Bootstrap(this.session, candidate, (identity) => {
      this.beginMemberHandshake(identity);
    });
    this.phase.onRound();
  }

  private beginMemberHandshake(identity: Identity): void {
    const identityStore = new IdentityStore(this.session, identity);
    const handshake: MemberHandshake = new MemberHandshake(this.session, identityStore, {
      activated: () => {
        this.active = new ActiveNode(
          this.session,
          identityStore,
          handshake.announce.bind(handshake),
        );
        this.queries = queriesOf(this.active, this.session.id);
        this.onActivated?.(this.active);
        this.active.node.start();
      },
      connectionChanged: (peer, isConnected) => this.active?.onConnectionChanged(peer, isConnected),
      store: () => this.active?.store.status(),
      mayLackData: () => this.active?.mayLackData === true,
      conditions: () => this.active?.conditionsOf(identity.number),
      owners: () => this.active?.trustedOwners(),
    });
    this.phase = handshake;
    this.phase.onRound();
  }
}
