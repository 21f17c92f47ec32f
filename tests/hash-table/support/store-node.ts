/** A node that runs only a store. */

import type { Reactor } from '../../../src/host/host';
import type { Message } from '../../../src/host/base/message';
import type { ReplicatedStore } from '../../../src/hash-table/replicated-store';
import { fireTimer } from '../../../src/host/timer';

export abstract class StoreNode implements Reactor {
  abstract readonly store: ReplicatedStore;

  abstract onCommand(command: Message): void;

  start(): void {
    this.store.start();
  }

  leave(): void {
    throw new Error('a store-only node cannot leave');
  }

  onMessage(from: number, message: Message): boolean {
    return this.store.onMessage(from, message);
  }

  onTimer(...args: Parameters<Reactor['onTimer']>): void {
    fireTimer(...args);
  }

  onDisk(...args: Parameters<Reactor['onDisk']>): void {
    this.store.onDisk(...args);
  }

  inspect(): unknown {
    return this.store.inspect();
  }
}
