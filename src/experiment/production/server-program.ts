/**
 * The program that a simulated machine runs under the production preset: a simulated `serve`
 * process.
 */

import type { Address } from '../../node/base/address';
import type { ClientRequestMessage, NodeReplyMessage } from '../../node/messages/client-messages';
import type { ActiveNode } from '../../node/cluster/active-node';
import type { DiskResult, DiskToken, Host, Program, TimerKind } from '../../node/host/host';
import type { Message } from '../../node/base/message';
import { compareVersions, NO_VERSION } from '../../node/data/record';
import { ReplyCache } from '../../node/replica/reply-cache';
import type { OperationResponse, Operation, RequestId } from '../../node/messages/store-messages';
import type { Clone, CloneTimer } from './clone';
import type { WithPort } from './library-client';
import type { Packet, SimulatedProcess } from './simulated-process';

interface Submitted extends RequestId {
  answer?: OperationResponse;
}

export class ServerProgram implements Program {
  clone: Clone | undefined;
  /**
   * Deduplicates client requests. The simulated network can duplicate a request, which cannot
   * happen to real clients over TCP.
   */
  private readonly submitted = new ReplyCache<Submitted>(() => 0);

  constructor(
    readonly host: Host,
    private readonly main: SimulatedProcess,
  ) {}

  get active(): ActiveNode | undefined {
    return this.main.node.active;
  }

  start(): void {
    this.main.start();
  }

  leave(): void {
    this.active?.node.leave();
  }

  onMessage(from: Address, message: Message): boolean {
    if ('route' in message) {
      this.main.onPacket(from, message as Packet);
      this.clone?.run((clone) => {
        clone.onPacket(from, message as Packet);
      });
    } else if (message.kind === 'operation') this.onClientRequest(from, message as Operation);
    else this.onLibraryRequest(from, message as WithPort<ClientRequestMessage>);
    return true;
  }

  onTimer(kind: TimerKind | CloneTimer, data: number): void {
    if ('fire' in kind) kind.fire();
    else this.main.onTimer(kind, data);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.main.node.handle({ kind: 'disk', token, result });
  }

  /**
   * Passes a scripted command directly to the node. Scripted operations name their coordinator, so
   * they bypass the request router.
   */
  onCommand(command: Message): void {
    this.active?.node.onCommand(command);
  }

  inspect(): unknown {
    return this.active?.node.inspect() ?? { members: [] };
  }

  status(): unknown {
    return this.active?.status() ?? { members: [] };
  }

  private onLibraryRequest(from: Address, request: WithPort<ClientRequestMessage>): void {
    const { active, host, main } = this;
    if (request.port !== main.port || active?.node.status().store?.isRecovered !== true) return;
    main.requests.execute('library', request, (reply) => {
      const packet: WithPort<NodeReplyMessage> = { ...reply, port: main.port };
      host.send(from, packet);
    });
  }

  private onClientRequest(
    from: Address,
    { client, request, operation, key, value, options }: Operation,
  ): void {
    const { active, host } = this;
    const id: Submitted = { client, request };
    const known = this.submitted.get(id);
    if (known?.answer !== undefined) host.send(from, known.answer);
    if (known !== undefined || active?.node.status().store?.isRecovered !== true) return;
    this.submitted.add(id);
    const { ttlTicks = 0, version = NO_VERSION, context, expected } = options ?? {};
    const expiresAt = ttlTicks === 0 ? undefined : host.wallNow() + ttlTicks;
    const stamped = compareVersions(version, NO_VERSION) > 0 ? options : undefined;
    const routed = { id, operation, key, value, expiresAt, stamped, context, expected };
    this.main.requests.execute('route', routed, (result) => {
      id.answer = {
        kind: 'answer',
        client,
        request,
        outcome: result.outcome,
        reason: result.reason === 'clock skew' ? 'clock ahead' : result.reason,
        value: operation === 'read' || operation === 'increment' ? result.value : value,
        version: result.version,
        expiresAt: result.expiresAt,
        siblings: result.siblings,
      };
      host.send(from, id.answer);
    });
  }
}
