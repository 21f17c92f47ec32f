/** What the operator's ring records for the history of a run. */

import { address, counter, listOf, oneOf, unsigned } from '../fields';
import type { Address } from '../address';
import { Catalogue } from '../message';
import { COUNT_MAX, places } from './ring-messages';
import type { Difference, Place } from './ring-state';

/** This node goes by another state of the operator's ring: its owners are those of the start but for these. */
export interface RingChangedEvent extends Difference {
  readonly kind: 'ringChanged';
  readonly epoch: number;
  /** `RingVersion.checksum`. */
  readonly checksum: number;
  /** Who proposed it, and in which of its boots. */
  readonly coordinator: Address;
  readonly boot: number;
  /** Who is to come or to go, first whoever does now; empty where no movement is under way. */
  readonly moving: readonly Address[];
  /** Of those who are to come: the owner whose place each takes, where it takes one's. */
  readonly replacing: readonly Place[];
}

/** Why an operator's command was not carried out. */
export type Refusal =
  | 'a movement is under way'
  | 'it is on the ring'
  | 'it is not on the ring'
  | 'too few owners would be left'
  | 'the ring would not fit a message'
  | 'it was down for too long'
  | 'it is up'
  | 'it is down and was not named'
  | 'it did not agree in time'
  // Only in histories of earlier releases, in which one node decided.
  | 'too many have come and gone'
  | 'another version was newer'
  | 'its storage is not read back'
  | 'its disk is full';

export type RingEvent =
  | RingChangedEvent
  /** An operator's command was not carried out, or what it began was given up. */
  | { readonly kind: 'moveRefused'; readonly member: Address; readonly reason: Refusal };

const addresses = listOf(address, COUNT_MAX);
const refusals = oneOf<Refusal>(
  'a movement is under way',
  'it is on the ring',
  'it is not on the ring',
  'too few owners would be left',
  'the ring would not fit a message',
  'it was down for too long',
  'it is up',
  'it is down and was not named',
  'it did not agree in time',
);

export const ringEvents = Catalogue.of<RingEvent>({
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
    },
  },
  moveRefused: { number: 113, fields: { member: address, reason: refusals } },
});
