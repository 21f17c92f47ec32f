/** Messages and events of the clock guard, which compares wall clocks between nodes. */

import { counter, oneOf } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';

/**
 * The state of a node's wall clock. `unchecked` means that too few peers have answered clock probes
 * since boot. `ok` means that the clock is within `maxClockOffset` of the cluster's time, and
 * `skewed` that it is not.
 */
export type ClockState = 'unchecked' | 'ok' | 'skewed';

export interface ClockProbe {
  readonly kind: 'clockProbe';
  /** When the probe was sent, on the sender's monotonic clock. Valid only within one boot. */
  readonly sentAt: number;
  readonly boot: number;
}

export interface ClockReply extends Omit<ClockProbe, 'kind'> {
  readonly kind: 'clockReply';
  /** The responder's uncorrected wall clock. */
  readonly wall: number;
  readonly state: ClockState;
}

export type ClockMessage = ClockProbe | ClockReply;

export type ClockEvent =
  | {
      readonly kind: 'clockSkewed';
      readonly direction: 'ahead' | 'behind';
      readonly ticks: number;
    }
  | { readonly kind: 'clockRecovered' };

const probe = { sentAt: counter, boot: counter };

export const clockMessages = Catalog.of<ClockMessage>({
  clockProbe: { number: 200, fields: probe },
  clockReply: {
    number: 201,
    fields: { ...probe, wall: counter, state: oneOf('unchecked', 'ok', 'skewed') },
  },
});

export const clockEvents = Catalog.of<ClockEvent>({
  clockSkewed: { number: 200, fields: { direction: oneOf('ahead', 'behind'), ticks: counter } },
  clockRecovered: { number: 201, fields: {} },
});
