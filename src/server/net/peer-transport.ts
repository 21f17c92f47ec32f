/**
 * The TCP transport between nodes. It authenticates connections and transfers frames; `ClusterNode`
 * decides which addresses to contact and which peers to admit. A message that cannot be sent is
 * dropped.
 */

import type { Socket } from 'node:net';
import { truncateInput } from '../../common/input-error';
import type { NodeInput, NodeRequests } from '../../node/cluster/boundary';
import { peerMessages } from '../../node/cluster/catalogs';
import type { Endpoint } from '../../node/cluster/cluster-host';
import { describeOldPeer, type Greeting, type Profile } from '../../node/cluster/greeting';
import { addressOf, type Contact } from '../../host/base/contact';
import type { Message } from '../../host/base/message';
import { findCertificateProblem } from './tls';
import { greetingSchema } from '../cluster-schemas';
import type { Dialer } from './dialer';
import { FrameReader } from './frames';
import {
  type Credentials,
  GREETING_TAG,
  IDLE_TIMEOUT_MS,
  OutboundConnection,
} from './outbound-connection';
import { InboundHandshake, HandshakeError, sendJson } from './handshake';
import { TrafficCounter } from './traffic-counter';

/** Delay before redialing an address that rejected the handshake. */
const REDIAL_DELAY_MS = 5000;
/** Maximum number of bytes that a connection may send before it is authenticated. */
const HANDSHAKE_BYTES_MAX = 16_384;

export interface LocalNode {
  readonly requests: NodeRequests;
  deliver(input: NodeInput): void;
}

export class PeerTransport {
  readonly traffic = new TrafficCounter();
  private readonly outbound = new Map<string, OutboundConnection>();
  private readonly inbound = new Set<Socket>();
  private readonly rejectedAt = new Map<string, number>();

  constructor(
    private readonly credentials: Credentials,
    private readonly dialer: Dialer,
    private readonly node: LocalNode,
  ) {}

  greet(contact: Contact, greeting: Greeting): void {
    const address = addressOf(contact);
    const connection = this.outbound.get(address);
    if (connection !== undefined) connection.greet(greeting);
    else if (performance.now() - (this.rejectedAt.get(address) ?? -Infinity) >= REDIAL_DELAY_MS)
      this.dial(contact, greeting);
  }

  send(endpoint: Endpoint, message: Message): void {
    this.outbound
      .get(addressOf(endpoint))
      ?.send(endpoint.session, peerMessages.encode(message, allocate));
  }

  /**
   * Serves an inbound peer connection. The listener has already consumed the protocol's magic
   * bytes.
   */
  accept(socket: Socket, onAuthenticated: () => void): void {
    this.inbound.add(socket);
    this.traffic.add(socket);
    const reader = new FrameReader();
    const handshake = new InboundHandshake(socket, this.credentials.authentication);
    let sender: Profile | undefined;
    let handshakeBytes = 0;
    const onFrame = (bytes: Buffer) => {
      if (!socket.writable) return;
      if (sender === undefined) {
        sender = this.onHandshake(socket, handshake, bytes);
        if (sender !== undefined) onAuthenticated();
      } else if (bytes[0] === GREETING_TAG) sender = this.onGreeting(socket, bytes);
      else this.onMessage(sender, bytes);
    };
    socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy());
    socket.on('data', (chunk: Buffer) => {
      if (!reader.read(chunk, onFrame)) socket.destroy();
      if (sender === undefined && (handshakeBytes += chunk.length) > HANDSHAKE_BYTES_MAX)
        socket.destroy();
    });
    socket.on('error', () => socket.destroy());
    socket.on('end', () => socket.end());
    socket.on('close', () => this.inbound.delete(socket));
  }

  close(): void {
    for (const address of this.outbound.keys()) this.drop(address);
    for (const socket of this.inbound) socket.destroy();
  }

  private onHandshake(
    socket: Socket,
    handshake: InboundHandshake,
    bytes: Buffer,
  ): Profile | undefined {
    const greeting = orClose(socket, () => {
      const hello = handshake.onFrame(bytes);
      if (hello === undefined) return undefined;
      if (!('greeting' in hello))
        throw new HandshakeError(describeOldPeer(truncateInput(hello['id'] as string)));
      const parsed: Greeting = greetingSchema.parse(hello['greeting']);
      const problem = findCertificateProblem(socket, this.credentials.certificates);
      if (problem === undefined) return parsed;
      throw new HandshakeError(`the certificate of ${parsed.sender.id} was rejected: ${problem}`);
    });
    if (greeting === undefined) return undefined;
    const { sender } = greeting;
    const address = addressOf(sender);
    this.rejectedAt.delete(address);
    // If the peer has restarted, drop the outbound connection to its old process, which may look
    // open for a long time.
    if ((this.outbound.get(address)?.session ?? sender.session) !== sender.session)
      this.drop(address);
    this.node.requests.greet(greeting, (reply) => {
      if (reply === undefined) socket.destroy();
      else handshake.welcome(reply);
    });
    return sender;
  }

  private onGreeting(socket: Socket, bytes: Buffer): Profile | undefined {
    const greeting = orClose(socket, () =>
      greetingSchema.parse(JSON.parse(bytes.toString('utf8', 1))),
    );
    if (greeting === undefined) return undefined;
    this.node.requests.greet(greeting, (reply) => {
      if (reply !== undefined && !socket.writableNeedDrain) sendJson(socket, reply);
    });
    return greeting.sender;
  }

  private onMessage({ member, session }: Profile, bytes: Buffer): void {
    const message = peerMessages.decode(bytes);
    if (member === undefined || message === undefined) return;
    this.node.deliver({ kind: 'message', from: member.number, session, message });
  }

  private dial(contact: Contact, greeting: Greeting): void {
    const address = addressOf(contact);
    const socket = this.dialer.connect(contact);
    const connection = new OutboundConnection(socket, greeting, this.credentials.authentication, {
      reply: (reply) => {
        this.node.deliver({ kind: 'greetingReply', contact, reply });
      },
      closed: (rejection) => {
        if (this.outbound.get(address) !== connection) return;
        this.outbound.delete(address);
        if (rejection !== undefined) this.rejectedAt.set(address, performance.now());
        this.node.deliver({ kind: 'disconnected', contact, rejection });
      },
    });
    this.outbound.set(address, connection);
    this.traffic.add(connection.socket);
  }

  private drop(address: string): void {
    this.outbound.get(address)?.socket.destroy();
    this.outbound.delete(address);
  }
}

function allocate(bytes: number): Buffer {
  return Buffer.allocUnsafe(bytes);
}

/**
 * Runs a function that handles a peer's input, and closes the connection if it throws. For a
 * HandshakeError, first sends the reason to the peer.
 */
function orClose<T>(socket: Socket, step: () => T): T | undefined {
  try {
    return step();
  } catch (error) {
    if (error instanceof HandshakeError) {
      sendJson(socket, { refused: error.message });
      socket.end();
    } else socket.destroy();
    return undefined;
  }
}
