/** Formats a message of any protocol on one line: `vote {term: 2}`. */

import type { StoreOperation } from '../../plugins/running/store-api';
import { quoteValue } from '../../common/quote-value';
import { isMessageName, messageName, SEGMENT_KIND, type Segment } from '../../host/base/segment';

const FIELDS_WIDTH_MAX = 200;
const ITEMS_MAX = 3;

export function formatMessage(type: string, fields: Readonly<Record<string, unknown>>): string {
  // The events of an operation already give the contents of its request and its response.
  if (type === 'operation') return 'the request';
  if (type === 'answer') return 'the response';
  const name = nameOfMessage(type, fields);
  const text = formatFields(type, fields);
  if (text === '') return name;
  return `${name} ${text.length > FIELDS_WIDTH_MAX ? `${text.slice(0, FIELDS_WIDTH_MAX)}...}` : text}`;
}

/** Formats the content of a message, which is empty if it has none. */
export function formatFields(type: string, fields: object): string {
  const segment = segmentOf(type, fields);
  const text = segment ? formatContent(segment) : formatValue(fields);
  return text === '{}' ? '' : text;
}

/** Returns the name of a message, which differs from its type for a TCP segment. */
export function nameOfMessage(
  type: string,
  fields: Readonly<Record<string, unknown>> = {},
): string {
  const segment = segmentOf(type, fields);
  return segment ? messageName(segment) : type;
}

/** @param type the kind or the name of a message */
function segmentOf(type: string, fields: object): Segment | undefined {
  if (!('connection' in fields) || !isMessageName(type, [SEGMENT_KIND])) return undefined;
  return { ...fields, kind: SEGMENT_KIND } as Segment;
}

function formatContent({ type, label, summary = '', data, port }: Segment): string {
  if (type === 'connect') return `{port: ${port}}`;
  if (label !== undefined) return summary.replace(/\p{Cc}+/gu, ' ');
  return data === '' ? '' : formatValue(data);
}

export function formatValue(value: unknown, itemsMax = ITEMS_MAX, innerMax = ITEMS_MAX): string {
  const formatInner = (each: unknown) => formatValue(each, innerMax, innerMax);
  if (typeof value === 'string') return quoteValue(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) {
    const rest = value.length > itemsMax ? [`${value.length - itemsMax} more`] : [];
    return `[${[...value.slice(0, itemsMax).map(formatInner), ...rest].join(', ')}]`;
  }
  if ('ttlTicks' in value && 'request' in value && 'type' in value) {
    const { type, key, value: written } = value as StoreOperation;
    return `${type} ${quoteValue(key)}${written === '' ? '' : ` ${quoteValue(written)}`}`;
  }
  const fields = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${fields.map(([name, each]) => `${name}: ${formatInner(each)}`).join(', ')}}`;
}
