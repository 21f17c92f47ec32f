/** The events that carry a custom store's own events and the violations of its invariants. */

import { json, maybe, text } from '../base/fields';
import { Catalog } from '../base/message';

export interface RecordedStoreEvent {
  readonly kind: 'storeEvent';
  readonly name: string;
  /** Plain data, in which nodes have their names. */
  readonly fields: Readonly<Record<string, unknown>>;
  readonly key?: string;
}

export interface RecordedViolation {
  readonly kind: 'invariantViolated';
  readonly name: string;
  readonly detail: string;
}

const anyText = text(0xffff);

export type CustomStoreEvent = RecordedStoreEvent | RecordedViolation;

export const customStoreEvents = Catalog.of<CustomStoreEvent>({
  storeEvent: { number: 180, fields: { name: anyText, fields: json(), key: maybe(anyText) } },
  invariantViolated: { number: 181, fields: { name: anyText, detail: anyText } },
});
