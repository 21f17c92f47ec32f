/**
 * The graceful shutdown of a node. It tells its peers, which then send the commands for its keys to
 * the next replica, and it finishes the commands that it already has. Safety does not depend on
 * this: a command that is left over fails over as after a crash.
 */

import type { Address } from '../../host/base/address';
import type { RequestContext } from '../../hash-table/requests/request-context';
import type { GreetingReply } from './greeting';

/** How long a stopping node or proxy waits for the requests of its clients and peers. */
export const DRAIN_TICKS = 10_000;
const POLL_TICKS = 25;

export interface DrainView {
  connectedPeers(): Address[];
  /** Sends a handshake request, which carries the node's conditions, to each connected peer. */
  announce(): void;
  isBusy(): boolean;
}

export class Drain {
  private startedAt = Infinity;
  /** The peers that know of the shutdown. */
  private readonly informed = new Set<Address>();

  constructor(
    private readonly context: Pick<RequestContext, 'host' | 'after'>,
    private readonly view: DrainView,
  ) {}

  get hasBegun(): boolean {
    return this.startedAt < Infinity;
  }

  /** Calls `done` once the process can exit without failing a command, or after `DRAIN_TICKS`. */
  begin(done: () => void): void {
    this.startedAt = this.context.host.monotonicNow();
    this.view.announce();
    this.poll(this.view.connectedPeers().length === 0, done);
  }

  onReply({ sender, sentAt }: GreetingReply): void {
    if (sentAt >= this.startedAt && sender.member !== undefined)
      this.informed.add(sender.member.number);
  }

  /** A peer's last command may arrive after its reply, so the node must be quiet at two polls. */
  private poll(wasQuiet: boolean, done: () => void): void {
    const { context, view } = this;
    const isQuiet =
      !view.isBusy() && view.connectedPeers().every((peer) => this.informed.has(peer));
    const isLate = context.host.monotonicNow() - this.startedAt >= DRAIN_TICKS;
    if ((isQuiet && wasQuiet) || isLate) done();
    else context.after(POLL_TICKS, this.poll.bind(this, isQuiet, done));
  }
}
