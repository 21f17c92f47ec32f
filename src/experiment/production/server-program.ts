/**
 * The program that a simulated machine runs under the production preset: a simulated `serve`
 * process.
 */

import type { Address } from '../../node/base/address';
import type { ClientRequestMessage, NodeReplyMessage } from '../../node/messages/client-messages';
import type { ActiveNode } from '../../node/cluster/active-node';
import type { DiskResult, DiskToken, Host, Program, TimerKind } from '../../node/host/host';
import type { Message } from '../../node/base/message';
import type { Operation } from '../../node/messages/store-messages';
import type { ActionTimer } from './action-timer';
import type { Clone } from './clone';
import type { WithPort } from './library-client';
import type { Packet, SimulatedProcess } from './simulated-process';
import { answerTo, commandOfOperation } from '../../node/requests/operations';

export class ServerProgram implements Program {
  clone: Clone | undefined;
  /** The number of client requests that a stopping process must still answer. */
  private unanswered = 0;
  /** Ends the process. Set once it has begun to stop. */
  private exit: (() => void) | undefined;

  constructor(
    readonly host: Host,
    readonly main: SimulatedProcess,
  ) {}

  get active(): ActiveNode | undefined {
    return this.main.node.active;
  }

  start(): void {
    this.main.start();
  }

  leave(): void {
    // A process that is stopped remains a member of its cluster.
    if (this.exit === undefined) this.active?.node.leave();
  }

  /**
   * Handles SIGTERM: accepts no more client requests, and calls `exit` once it has answered those
   * in progress.
   */
  stop(exit: () => void): void {
    if (this.exit !== undefined) return;
    this.exit = exit;
    if (this.unanswered === 0) exit();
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

  onTimer(kind: TimerKind | ActionTimer, data: number): void {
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

  private get isServing(): boolean {
    return this.exit === undefined && this.active?.node.status().store?.isRecovered === true;
  }

  private onAnswered(): void {
    if (--this.unanswered === 0) this.exit?.();
  }

  private onLibraryRequest(from: Address, request: WithPort<ClientRequestMessage>): void {
    const { host, main } = this;
    if (request.port !== main.port || !this.isServing) return;
    // A cache's watch stays open until a key changes.
    const isAwaited = request.kind !== 'clientWatch';
    if (isAwaited) this.unanswered++;
    main.requests.execute('library', request, (reply) => {
      const packet: WithPort<NodeReplyMessage> = { ...reply, port: main.port };
      host.send(from, packet);
      if (isAwaited) this.onAnswered();
    });
  }

  private onClientRequest(from: Address, operation: Operation): void {
    if (!this.isServing) return;
    this.unanswered++;
    this.main.requests.execute('submit', commandOfOperation(operation), (result) => {
      // Unlike `clock skew`, this reason makes a plain client try another node.
      const reason = result.reason === 'clock skew' ? 'clock ahead' : result.reason;
      this.host.send(from, answerTo(operation, { ...result, reason }));
      this.onAnswered();
    });
  }
}
