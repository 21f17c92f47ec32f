/** Stores on minimal hosts, where messages take one tick and disk operations are instant. */

import type { Address } from '../src/node/base/address';
import type { Host, TimerKind } from '../src/node/host/host';
import type { Message } from '../src/node/base/message';
import { COURSE_RING } from '../src/node/ring/placement/ring-settings';
import { createTokenSpace } from '../src/node/ring/placement/token-space';
import { RingVersion } from '../src/node/ring/ring-version';
import { TokenRing } from '../src/node/ring/placement/token-ring';
import type { StoredRecord } from '../src/node/data/record';
import { ReplicatedStore } from '../src/node/replicated-store';
import type { StoreOptions } from '../src/node/store/store-options';
import { storeMessages } from '../src/node/messages/store-messages';
import { RandomRoot } from '../src/simulation/random';

const SPACE = createTokenSpace({ ...COURSE_RING, hash: 'murmur3', tokens: 150 });
const OPTIONS: StoreOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  operationTimeoutTicks: 20,
  offerRetryTicks: 5,
};
/** An address that no node has. */
const UNKNOWN_SENDER = 1000;

interface Carried {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

interface Due {
  readonly at: number;
  readonly node: Address;
  readonly kind: TimerKind;
  readonly data: number;
}

export class StoreWorld {
  readonly stores = new Map<Address, ReplicatedStore>();
  bytes = 0;
  messages = 0;
  private now = 0;
  private ids = 0;
  private mail: Carried[] = [];
  private timers: Due[] = [];
  private readonly disk: (readonly [Address, number])[] = [];
  private ring = new RingVersion(0, TokenRing.empty(SPACE));
  private readonly root = new RandomRoot('bench');

  constructor(nodes: number, options: Partial<StoreOptions> = {}) {
    const owners = Array.from({ length: nodes }, (_, i) => ({ address: i + 1, incarnation: 0 }));
    for (const { address } of owners) {
      const all = { ...OPTIONS, ...options };
      const store = new ReplicatedStore(this.hostOf(address), all, { ring: () => this.ring });
      this.stores.set(address, store);
      store.start();
    }
    this.work();
    this.change(owners.map(({ address }) => address));
  }

  /** Changes the ring to the given owners and notifies them. */
  change(nodes: readonly Address[]): void {
    const owners = nodes.map((address) => ({ address, incarnation: 0 }));
    this.ring = new RingVersion(this.ring.epoch + 1, TokenRing.of(SPACE, owners));
    for (const address of [...this.stores.keys()]) {
      if (nodes.includes(address)) this.stores.get(address)!.onRing(this.ring);
      else this.stores.delete(address);
    }
  }

  /** Stores a record on the first `owners` replicas of its key. */
  fill(key: string, record: StoredRecord, owners = 3): void {
    for (const { address } of this.ring.preferenceList(key, owners)) {
      this.stores.get(address)!.onMessage(UNKNOWN_SENDER, { kind: 'copy', key, record } as Message);
      this.work();
    }
    this.mail = [];
  }

  /** Advances by one tick, delivering and counting the pending messages. */
  step(): void {
    const arriving = this.mail;
    this.mail = [];
    this.now++;
    for (const { from, to, message } of arriving) {
      this.messages++;
      this.bytes += storeMessages.size(message);
      this.stores.get(to)?.onMessage(from, message);
      this.work();
    }
    const due = this.timers.filter(({ at }) => at <= this.now);
    this.timers = this.timers.filter(({ at }) => at > this.now);
    for (const { node, kind, data } of due) this.stores.get(node)?.onTimer(kind, data);
    this.work();
  }

  /** True if no message is in flight and no timer is due. */
  get isQuiet(): boolean {
    return this.mail.length === 0 && this.timers.every(({ at }) => at > this.now);
  }

  /** Completes all pending disk operations. */
  private work(): void {
    for (let next = this.disk.pop(); next !== undefined; next = this.disk.pop()) {
      this.stores.get(next[0])?.onDisk(next[1], { ok: true, entries: [] });
    }
  }

  private hostOf(self: Address): Host {
    const now = () => this.now;
    return {
      self,
      boot: 1,
      storageId: self,
      maxMessageBytes: 3983,
      monotonicNow: now,
      wallNow: now,
      random: this.root.stream(`node ${self}`),
      send: (to, message) => this.mail.push({ from: self, to, message }),
      setTimer: (delay, kind, data = 0) => {
        this.timers.push({ at: this.now + delay, node: self, kind, data });
        return ++this.ids;
      },
      cancel: () => undefined,
      disk: {
        submit: () => {
          this.disk.push([self, ++this.ids]);
          return this.ids;
        },
      },
      abort: () => {
        throw new Error(`node ${self} aborted`);
      },
      record: () => undefined,
    };
  }
}
