/**
 * A fallback ping over a reliable channel (Lifeguard, section III.B; memberlist's TCP ping). On a
 * lossy network, a retransmission may still arrive before the probe deadline. The channel models
 * two aspects of TCP: the handshake and exponential retransmission backoff.
 */

import type { Address } from '../../host/base/address';
import type { Host, TimerId, TimerKind } from '../../host/host';
import type { SwimMessage } from './swim-messages';
import { NO_UPDATES } from './table/updates';

/** Timer for retransmitting an unanswered message of the TCP-like fallback ping. */
export const RESEND: TimerKind = { name: 'resend', layer: 'membership' };

/** Ratio of TCP's initial retransmission timeout (1 s, RFC 6298) to Linux's minimum (200 ms). */
const CONNECT_TIMEOUT_MULT = 5;

export class ReliablePing {
  private isOpen = false;
  private timeoutTicks: number;
  private timer: TimerId = 0;

  /** @param resendTicks the minimum retransmission timeout */
  constructor(
    private readonly host: Host,
    private readonly target: Address,
    private readonly sequence: number,
    private readonly resendTicks: number,
  ) {
    this.timeoutTicks = CONNECT_TIMEOUT_MULT * resendTicks;
    this.send();
  }

  /** Sends the ping once the handshake has completed. */
  onConnected(sequence: number): void {
    if (this.isOpen || sequence !== this.sequence) return;
    this.end();
    this.isOpen = true;
    this.timeoutTicks = this.resendTicks;
    this.send();
  }

  onResendTimer(): void {
    this.timeoutTicks *= 2;
    this.send();
  }

  end(): void {
    this.host.cancel(this.timer);
  }

  private send(): void {
    const { sequence } = this;
    const message: SwimMessage = this.isOpen
      ? { kind: 'ping', sequence, updates: NO_UPDATES }
      : { kind: 'connect', sequence };
    this.host.send(this.target, message);
    this.timer = this.host.setTimer(this.timeoutTicks, RESEND);
  }
}
