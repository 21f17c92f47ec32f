/** The event loop that the TCP stack of a built-in node runs on. */

import type { Host } from '../../host/host';
import type { SocketCaller } from '../../runtime/machine/system-calls';
import { runOn } from './action-timer';

export class NodeCaller implements SocketCaller {
  private readonly idleJobs = new Set<() => void>();
  private isInTurn = false;

  constructor(private readonly host: Host) {}

  site(): undefined {
    return undefined;
  }

  turn(job: () => void): void {
    this.isInTurn = true;
    job();
    for (const next of this.idleJobs) {
      this.idleJobs.delete(next);
      next();
    }
    this.isInTurn = false;
  }

  readonly soon = (job: () => void): void => {
    runOn(this.host, 0, 'redis', this.turn.bind(this, job));
  };

  whenIdle(job: () => void): void {
    // The node's other handlers are not turns, so their jobs need one.
    if (!this.isInTurn && this.idleJobs.size === 0) this.soon(() => undefined);
    this.idleJobs.add(job);
  }
}
