/** Events that the `operator` ring policy records in the history of a run. */

import { address, counter, listOf, oneOf, optional, unsigned } from '../../../host/base/fields';
import type { Address } from '../../../host/base/address';
import { Catalog } from '../../../host/base/message';
import { COUNT_MAX, places, zones } from './ring-messages';
import type { RingDifference, TokenAssignment } from './ring-state';

/** A node switched to a new ring state. Owners are given as a difference from the initial ring. */
export interface RingChangedEvent extends RingDifference {
  readonly kind: 'ringChanged';
  readonly epoch: number;
  /** The checksum of the ring's tokens and owners; see `RingVersion.checksum`. */
  readonly checksum: number;
  /** The node that proposed this ring state. */
  readonly coordinator: Address;
  readonly boot: number;
  /**
   * Nodes that are joining or leaving, in queue order. The first one's change is in progress. Empty
   * if the ring is stable.
   */
  readonly moving: readonly Address[];
  /** For each joining node that is a replacement, the owner that it replaces. */
  readonly replacing: readonly TokenAssignment[];
}

/** The reason why a ring change was rejected or canceled. */
export type RingRejectionReason =
  | 'a movement is under way'
  | 'it is on the ring'
  | 'it is not on the ring'
  | 'too few owners would be left'
  | 'the ring would not fit a message'
  | 'it was down for too long'
  | 'it is up'
  | 'it is down and was not named'
  | 'it did not agree in time'
  | 'it is already leaving'
  // The reasons below appear only in saved runs.
  | 'too many have come and gone'
  | 'another version was newer'
  | 'its storage is not read back'
  | 'its disk is full';

export type RingEvent =
  | RingChangedEvent
  /** An operator's command was rejected, or the change that it started was canceled. */
  | {
      readonly kind: 'moveRefused';
      readonly member: Address;
      readonly reason: RingRejectionReason;
    };

const addresses = listOf(address, COUNT_MAX);
const refusals = oneOf<RingRejectionReason>(
  'a movement is under way',
  'it is on the ring',
  'it is not on the ring',
  'too few owners would be left',
  'the ring would not fit a message',
  'it was down for too long',
  'it is up',
  'it is down and was not named',
  'it did not agree in time',
  'it is already leaving',
);

export const ringEvents = Catalog.of<RingEvent>({
  ringChanged: {
    number: 112,
    fields: {
      epoch: counter,
      checksum: unsigned(0xffff_ffff),
      coordinator: address,
      boot: counter,
      added: addresses,
      taken: addresses,
      places,
      moving: addresses,
      replacing: places,
      zones: optional(zones),
    },
  },
  moveRefused: { number: 113, fields: { member: address, reason: refusals } },
});
