/** The events that carry a plug-in's own events, its measurements and the results of its properties. */

import { flag, json, maybe, text } from '../host/base/fields';
import { Catalog } from '../host/base/message';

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

export interface RecordedPropertyChange {
  readonly kind: 'propertyChanged';
  readonly name: string;
  readonly holds: boolean;
  readonly detail: string;
}

interface RecordedMeasurement {
  readonly kind: 'measured';
  readonly name: string;
  readonly sample: number;
}

const anyText = text(0xffff);

export type CustomStoreEvent =
  RecordedStoreEvent | RecordedViolation | RecordedPropertyChange | RecordedMeasurement;

export const customStoreEvents = Catalog.of<CustomStoreEvent>({
  storeEvent: { number: 180, fields: { name: anyText, fields: json(), key: maybe(anyText) } },
  invariantViolated: { number: 181, fields: { name: anyText, detail: anyText } },
  propertyChanged: { number: 182, fields: { name: anyText, holds: flag, detail: anyText } },
  measured: { number: 183, fields: { name: anyText, sample: json() } },
});
