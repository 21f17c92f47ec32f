/**
 * TCP connections over the simulated network. Bytes arrive in order or the connection is reset. A
 * lost segment is retransmitted, so loss appears as delay. As in an operating system, this continues
 * while a process is paused and after it has ended.
 *
 * This model is separate from that of `src/runtime/machine`, because saved scenarios depend on its
 * timing to reproduce their failures.
 */

import { type Address, isClient } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { counter, oneOf, text } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';
import type { Kernel } from '../../simulation/kernel';

const SEGMENT_BYTES_MAX = 8192;
/** The retransmission timeout doubles from the first of these limits to the second, as in Linux. */
const TIMEOUT_TICKS_MIN = 200;
const TIMEOUT_TICKS_MAX = 120_000;

interface SegmentFields {
  readonly kind: 'tcpSegment';
  readonly connection: number;
  readonly sequence: number;
  readonly flag: 'syn' | 'data' | 'fin' | 'rst';
  /** One Latin-1 character per byte. */
  readonly bytes: string;
}

/** A segment carries its handler, which the reactor of the receiving machine must call. */
export interface Segment extends SegmentFields {
  receive(): void;
}

export const tcpMessages = Catalog.of<SegmentFields>({
  tcpSegment: {
    number: 176,
    fields: {
      connection: counter,
      sequence: counter,
      flag: oneOf('syn', 'data', 'fin', 'rst'),
      bytes: text(0xffff),
    },
    isDivisible: true,
  },
});

/** One end of a connection. */
export class Endpoint {
  peer!: Endpoint;
  /** Receives the peer's segments in order, until this end is closed. */
  listener: (flag: Segment['flag'], bytes: string) => void = () => undefined;
  isClosed = false;
  private sent = 0;
  private received = 0;
  /** Segments that overtook an earlier one. */
  private readonly early = new Map<number, Segment>();

  constructor(
    private readonly tcp: Tcp,
    readonly connection: number,
    readonly machine: Address,
  ) {}

  write(bytes: string): void {
    for (let start = 0; start < bytes.length; start += SEGMENT_BYTES_MAX)
      this.send('data', bytes.slice(start, start + SEGMENT_BYTES_MAX));
  }

  send(flag: Segment['flag'], bytes = ''): void {
    if (this.isClosed) return;
    const { connection, peer } = this;
    const segment: Segment = {
      kind: 'tcpSegment',
      connection,
      sequence: this.sent++,
      flag,
      bytes,
      receive: () => {
        peer.accept(segment);
      },
    };
    this.tcp.transmit(this, segment, TIMEOUT_TICKS_MIN);
  }

  /** Releases this end. The peer receives the bytes written so far, and then `flag`. */
  close(flag: 'fin' | 'rst'): void {
    if (!this.peer.isClosed) this.send(flag);
    this.isClosed = true;
    this.tcp.forget(this);
  }

  private accept(segment: Segment): void {
    if (segment.sequence >= this.received) this.early.set(segment.sequence, segment);
    for (let next; !this.isClosed && (next = this.early.get(this.received)) !== undefined;) {
      this.early.delete(this.received++);
      this.listener(next.flag, next.bytes);
    }
  }
}

export class Tcp {
  private connections = 0;
  private readonly open = new Set<Endpoint>();
  /** Handles the loss of each segment in flight, by the ID of its `sent` event. */
  private readonly inFlight = new Map<number, () => void>();

  constructor(private readonly kernel: Kernel) {
    const onOutcome = ({ kind, cause }: EventView) => {
      if (kind !== 'delivered') this.inFlight.get(cause)?.();
      this.inFlight.delete(cause);
    };
    kernel.subscribe({ kinds: ['delivered', 'lost', 'dropped'], on: onOutcome });
    const onDown = ({ node }: EventView) => {
      this.closeAll(node);
    };
    kernel.subscribe({ kinds: ['crashed', 'stopped', 'clientCrashed', 'appExited'], on: onDown });
  }

  /** Creates both ends of a connection, and returns the client's. Nothing is sent yet. */
  connect(client: Address, node: Address): Endpoint {
    const connection = ++this.connections;
    const near = new Endpoint(this, connection, client);
    const far = new Endpoint(this, connection, node);
    near.peer = far;
    far.peer = near;
    this.open.add(near).add(far);
    return near;
  }

  transmit(from: Endpoint, segment: Segment, timeout: number): void {
    const { kernel } = this;
    const { peer } = from;
    this.inFlight.set(kernel.log.count + 1, () => {
      // A machine on which no process listens refuses the connection.
      const isRefused = !kernel.isUp(peer.machine);
      this.later(isRefused ? 0 : timeout, () => {
        if (isRefused) peer.close('rst');
        else if (!peer.isClosed)
          this.transmit(from, segment, Math.min(2 * timeout, TIMEOUT_TICKS_MAX));
      });
    });
    kernel.send(from.machine, peer.machine, segment);
  }

  forget(endpoint: Endpoint): void {
    this.open.delete(endpoint);
  }

  /** Closes the connections of a process that has ended. */
  private closeAll(machine: Address): void {
    for (const endpoint of this.open) {
      if (endpoint.machine !== machine) continue;
      endpoint.listener = () => undefined;
      this.later(0, () => {
        // A node still executes the commands that it received from an app.
        endpoint.close(isClient(machine) ? 'fin' : 'rst');
      });
    }
  }

  /** Runs an action outside the current event, because a listener must not emit events. */
  private later(ticks: number, action: () => void): void {
    this.kernel.at(this.kernel.now + ticks, 'application', action);
  }
}
