/** The time in which steps with `during: faults` run: while any client is inside `withFaults`. */

import type { Address } from '../../host/base/address';
import type { Kernel } from '../../simulation/kernel';

export class FaultWindow {
  isOpen = false;
  /** The tick at which the window first opened. */
  private origin: number | undefined;
  private readonly inside = new Set<Address>();
  private readonly onOpened: ((origin: number) => void)[] = [];
  private readonly onClosed: (() => void)[] = [];
  private readonly leaving: (() => void)[] = [];

  /** @param recover starts the servers that are down, and calls back once they are ready */
  constructor(
    private readonly kernel: Kernel,
    private readonly recover: (done: () => void) => void,
  ) {}

  /** Calls `schedule` with the tick from which steps count, as soon as that is known. */
  whenOpened(schedule: (origin: number) => void): void {
    if (this.origin === undefined) this.onOpened.push(schedule);
    else schedule(this.origin);
  }

  /** Registers the end of a fault. It must do nothing if the fault has already ended. */
  whenClosed(end: () => void): void {
    this.onClosed.push(end);
  }

  get hasOpened(): boolean {
    return this.origin !== undefined;
  }

  has(client: Address): boolean {
    return this.inside.has(client);
  }

  /** Calls `done` after the steps of this tick, so that one at time 0 precedes the client's work. */
  enter(client: Address, done: () => void): void {
    const { kernel } = this;
    this.inside.add(client);
    this.isOpen = true;
    this.origin ??= kernel.now;
    for (const schedule of this.onOpened.splice(0)) schedule(this.origin);
    kernel.at(kernel.now, 'application', done);
  }

  /** Calls `done` once every client has left, the faults have ended and the servers are ready. */
  leave(client: Address, done: () => void): void {
    const { kernel, inside, leaving } = this;
    inside.delete(client);
    leaving.push(done);
    kernel.at(kernel.now, 'application', () => {
      if (inside.size > 0 || !this.isOpen) return;
      this.isOpen = false;
      for (const end of this.onClosed.splice(0)) end();
      this.recover(() => {
        if (!this.isOpen) for (const resume of leaving.splice(0)) resume();
      });
    });
  }
}
