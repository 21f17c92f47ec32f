/** Holds a node's identity and peer table, and saves each change. */

import { invariant } from '../../host/base/invariant';
import type { Identity } from './identity';
import { PeerTable } from './peer-table';
import type { NodeSession } from './session';
import { permanentSettings } from './shared-settings';

/**
 * The number of recent boots kept for rollback detection. If the last boot that a peer saw is no
 * longer in the history, the rollback check passes.
 */
const HISTORY_MAX = 32;

export class IdentityStore {
  readonly peers: PeerTable;
  /**
   * The boot number and boot history that are known to be on disk. Only these may be announced to
   * peers.
   */
  durable: Pick<Identity, 'boot' | 'history'>;
  /** Whether `Identity.isAtomic` is known to be set on disk. */
  isAtomic: boolean;
  /**
   * Whether the node has passed its startup checks. Nothing is saved before that, so a data
   * directory that fails them stays unchanged.
   */
  private hasBooted = false;
  private isCheckpointing = false;

  constructor(
    private readonly session: NodeSession,
    public identity: Identity,
  ) {
    this.durable = { boot: identity.boot, history: identity.history };
    this.isAtomic = identity.isAtomic === true;
    this.peers = new PeerTable(
      identity.peers,
      () => session.now,
      () => {
        this.change({});
      },
    );
  }

  change(change: Partial<Identity>, then?: () => void): void {
    this.identity = { ...this.identity, ...change, peers: this.peers.all };
    if (this.hasBooted) this.session.save(this.identity, then);
  }

  /**
   * Permanently enables atomic operations once every node supports them or a peer has enabled them.
   * @param then called once the change is on disk, unless the node has not booted yet
   */
  enableAtomicIfReady(isEnabledByPeer: boolean, then?: () => void): void {
    const { identity, peers, session } = this;
    if (identity.isAtomic === true || session.supportsAtomic !== true) return;
    if (!isEnabledByPeer && peers.present.some((peer) => peer.supportsAtomic !== true)) return;
    peers.expelUnsupported();
    this.change({ isAtomic: true }, () => {
      this.isAtomic = true;
      then?.();
    });
  }

  beginBoot(boot: number, then: () => void): void {
    invariant(!this.hasBooted, 'a session begins at most one boot');
    const { id, settings } = this.session;
    const history = [...this.identity.history, { boot, session: id, checkpoint: 0 }].slice(
      -HISTORY_MAX,
    );
    const { isAtomic } = this.identity;
    this.hasBooted = true;
    this.change({ boot, history, settings: permanentSettings(settings) }, () => {
      this.isAtomic = isAtomic === true;
      this.durable = { boot, history };
      then();
    });
  }

  /**
   * Increments this node's checkpoint counter and saves it together with the peer table. Peers
   * remember the counter, so they can detect a restore from a backup that was taken earlier in the
   * same boot.
   */
  checkpoint(): void {
    if (this.isCheckpointing) return;
    this.isCheckpointing = true;
    const current = this.identity.history.at(-1)!;
    const history = this.identity.history.with(-1, {
      ...current,
      checkpoint: current.checkpoint + 1,
    });
    this.change({ history }, () => {
      this.durable = { boot: current.boot, history };
      this.isCheckpointing = false;
    });
  }
}
