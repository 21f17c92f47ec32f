/**
 * Complete nodes on fake hosts, with a fixed ring and a client that assigns versions as the router
 * does.
 */

import type { Address } from '../../../src/host/base/address';
import { Node, nodeMessages } from '../../../src/node/node';
import { ringOf } from '../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { Version } from '../../../src/host/stored-record';
import type { StoreOptions } from '../../../src/hash-table/store/store-options';
import type { OperationResponse, Operation } from '../../../src/hash-table/messages/store-messages';
import { cluster } from '../../../src/scenario/builder/cluster';
import { FakeWorld } from '../../hash-table/support/fake-world';
import { stampFor } from '../../../src/hash-table/requests/request-context';
import { stampedWriteOptions } from '../../../src/hash-table/messages/operation-options';

const CLIENT = 1000;
/** The wall clock at tick 0, large enough for the clock to step backward. */
const EPOCH = 1_000_000_000;

const STORE: StoreOptions = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  startsSmall: true,
  operationTimeoutTicks: 10,
  offerRetryTicks: 5,
  clock: 'hybrid',
  maxClockOffsetTicks: 100,
  readRepair: 'blocking',
  antiEntropy: { kind: 'merkle', everyTicks: 20 },
  graceTicks: 1000,
};

export class FullNodes extends FakeWorld<Node> {
  private requests = 0;

  constructor(nodes: number, storeOf: (node: Address) => Partial<StoreOptions>) {
    const all = Array.from({ length: nodes }, (_, i) => i + 1);
    const { membership, ring: settings } = cluster({
      nodes: 3,
      durationTicks: 100,
      store: true,
      ring: { policy: 'operator', hash: 'murmur3' },
    }).cluster;
    const ring = { settings, initial: ringOf(createTokenSpace(settings), all) };
    super(
      (host) =>
        new Node(host, {
          membership,
          ring,
          store: { ...STORE, ...storeOf(host.self) },
        }),
      (host) => (host.wallAhead = EPOCH),
    );
    this.start(...all).run(20);
  }

  /** Sets wall clocks to this many ticks ahead of the true time. */
  skew(ticks: number, ...nodes: Address[]): this {
    for (const node of nodes) this.host(node).wallAhead = EPOCH + ticks;
    return this;
  }

  put(
    at: Address,
    key: string,
    value: string,
    { ttl, above }: { ttl?: number; above?: Version } = {},
  ): OperationResponse {
    const version = stampFor(this.reactor(at).store!.context, key, above);
    const expiresAt = ttl === undefined ? 0 : this.host(at).wallNow() + ttl;
    const options = stampedWriteOptions(version, expiresAt);
    return this.operate(at, { operation: 'put', key, value, options });
  }

  delete(at: Address, key: string): OperationResponse {
    const options = stampedWriteOptions(stampFor(this.reactor(at).store!.context, key), 0);
    return this.operate(at, { operation: 'delete', key, value: '', options });
  }

  /** Returns the value, or the reason why the read failed. */
  get(at: Address, key: string): string {
    const { outcome, value, reason } = this.operate(at, { operation: 'read', key, value: '' });
    return outcome === 'ok' ? value : reason;
  }

  operate(at: Address, fields: Omit<Operation, 'kind' | 'client' | 'request'>): OperationResponse {
    const since = this.history.length;
    const operation = { kind: 'operation', client: CLIENT, request: ++this.requests, ...fields };
    this.reactor(at).onMessage(CLIENT, nodeMessages.decode(nodeMessages.encode(operation))!);
    this.run(STORE.operationTimeoutTicks + 1);
    return this.sentOf('answer', since)[0]!.message as OperationResponse;
  }

  store(node: Address) {
    return this.reactor(node).status().store!;
  }
}
