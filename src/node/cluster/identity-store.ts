/** Holds a node's identity and peer table, and saves each change. */

import { invariant } from '../invariant';
import type { Identity } from './identity';
import { PeerTable } from './peer-table';
import type { NodeSession } from './session';
import { permanentSettings } from './shared-settings';

/** Boots kept in the history. A peer's record of an older boot is accepted without comparison. */
const HISTORY_MAX = 32;

export class IdentityStore {
  readonly peers: PeerTable;
  /**
   * The boots that may be announced to peers because they are on disk. Never ahead of `identity`.
   */
  durable: Pick<Identity, 'boot' | 'history'>;
  /** Nothing is saved before the node is admitted, so a rejected copy stays unchanged. */
  private hasBooted = false;
  private isCheckpointing = false;

  constructor(
    private readonly session: NodeSession,
    public identity: Identity,
  ) {
    this.durable = { boot: identity.boot, history: identity.history };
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
    if (this.hasBooted) this.session.host.save(this.identity, then);
  }

  beginBoot(boot: number, then: () => void): void {
    invariant(!this.hasBooted, 'a session begins at most one boot');
    const { id, settings } = this.session;
    const history = [...this.identity.history, { boot, session: id, checkpoint: 0 }].slice(
      -HISTORY_MAX,
    );
    this.hasBooted = true;
    this.change({ boot, history, settings: permanentSettings(settings) }, () => {
      this.durable = { boot, history };
      then();
    });
  }

  /** Makes earlier copies of the running node's directory recognizable, and saves the peers' checkpoints. */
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
