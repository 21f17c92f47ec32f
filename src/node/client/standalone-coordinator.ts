/**
 * A coordinator that runs outside the cluster, either inside a smart client or as a shared proxy.
 * It is not a member, owns no ranges and stores nothing. It starts with the cluster's initial ring.
 * When a replica rejects a request with `wrong epoch`, the coordinator and that replica exchange
 * ring versions, so the client's retry uses the newer ring.
 */

import type { Address } from '../../host/base/address';
import type { Host, Reactor, TimerKind } from '../../host/host';
import { fireTimer } from '../../host/timer';
import type { Message } from '../../host/base/message';
import { type OperatorOptions, OperatorRing } from '../../hash-table/ring/operator-ring';
import type { RingOptions } from '../../hash-table/ring/ring-policy';
import { Coordinator } from '../../hash-table/requests/eventual/coordinator';
import { IDEAL_PEERS } from '../../hash-table/ring/peers';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type {
  OperationResponse,
  Operation,
  StoreMessage,
} from '../../hash-table/messages/store-messages';
import { VersionClock } from '../../hash-table/clock/hybrid-clock';
import { conflictResolutionOf } from '../../hash-table/conflicts/make-resolution';
import { QuorumCalls } from '../../hash-table/requests/quorum-call';
import { WriteBack } from '../../hash-table/requests/write-back';
import { RetryMemory } from '../../hash-table/replica/retry-memory';

export interface StandaloneCoordinatorOptions {
  readonly store: StoreOptions;
  readonly ring: RingOptions;
}

export class StandaloneCoordinator implements Reactor {
  private readonly ring: OperatorRing;
  private readonly calls: QuorumCalls;
  private readonly coordinator: Coordinator;

  /**
   * @param onLocalResponse receives the responses for the smart client that embeds this coordinator
   */
  constructor(
    host: Host,
    { store, ring: { settings, initial } }: StandaloneCoordinatorOptions,
    onLocalResponse?: (answer: OperationResponse) => void,
  ) {
    const { pending, epochCheck } = settings;
    const { replicas, offerRetryTicks: retryTicks } = store;
    const members = () => this.ring.current.owners.map(({ address }) => address);
    // This coordinator has no disk and never restarts, so ring state need not be persisted.
    const persist: OperatorOptions['persist'] = (_, then) => {
      then(true);
    };
    // A standalone coordinator has no failure detector, so it assumes that all nodes are up.
    const isUp = () => true;
    const options = { initial, pending, replicas, retryTicks, members, isUp, persist };
    this.ring = new OperatorRing(host, options, () => undefined);
    this.ring.recovered(undefined, false);
    const clock = new VersionClock(host, store);
    const rules = { pending, epochCheck, countHints: false };
    this.calls = new QuorumCalls(host, store, rules, clock, {
      peers: IDEAL_PEERS,
      ring: () => this.ring.current,
      isUp,
      onRingMismatch: (node) => {
        this.ring.syncWith(node);
      },
    });
    // Hints are disabled because there is no disk to store them on.
    const writeBack = new WriteBack(host, store, conflictResolutionOf(store), undefined);
    const context = { host, options: store, clock, calls: this.calls, writeBack };
    this.coordinator = new Coordinator(context, new RetryMemory(store), (to, answer) => {
      if (to === host.self) onLocalResponse?.(answer);
      else host.send(to, answer);
    });
  }

  start(): void {
    return;
  }

  leave(): void {
    return;
  }

  onMessage(from: Address, received: Message): boolean {
    const message = received as StoreMessage;
    if (message.kind === 'replicaReply') this.calls.onReply(from, message);
    else if (message.kind === 'siblingsReply' || message.kind === 'dotReply')
      this.coordinator.onPreparationReply(from, message);
    else if (message.kind === 'operation') this.onOperation(message, from);
    else if (message.kind === 'held') this.coordinator.repairs.onHeld(from, message.entries);
    else return this.ring.onMessage(from, received);
    return true;
  }

  /**
   * Starts coordinating a client operation.
   * @param requester the recipient of the response
   */
  onOperation(operation: Operation, requester: Address): void {
    this.coordinator.onOperation(operation, requester);
  }

  onTimer(kind: TimerKind, data: number): void {
    fireTimer(kind, data);
  }

  onDisk(): void {
    return;
  }

  onCommand(command: Message): void {
    if (command.kind === 'operation') this.coordinator.onOperation(command as Operation);
  }

  inspect(): unknown {
    return { ring: this.ring.current.inspect(), operations: this.calls.inspect() };
  }
}
