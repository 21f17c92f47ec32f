/** The fields of the messages that carry UDP and TCP. */

import { SEGMENT_TYPES } from '../../host/base/segment';
import { fields } from './field-types';
import { datagramField, streamField } from './value-fields';

const port = fields.unsigned(0xffff);
export const DATAGRAM = {
  data: datagramField,
  port,
  sourcePort: port,
  group: fields.optional(fields.text(15)),
};
export const SEGMENT = {
  type: fields.oneOf(...SEGMENT_TYPES),
  label: fields.optional(fields.text(0xffff)),
  summary: fields.optional(fields.text(0xffff)),
  data: streamField,
  connection: fields.text(0xff),
  sequence: fields.counter,
  port,
  sourcePort: port,
};
