/** Describes the first difference between a recording and its replay. */

import { escapeControlCharacters } from '../common/input-error';
import { BytesChecksum } from './format/value-tags';
import type { Action, Difference } from './replayer';
import { findDifference } from './value-difference';

const VALUE_LENGTH_MAX = 400;

export function describeDifference({ input, recorded, replayed }: Difference): string[] {
  return [
    `input:    ${input === undefined ? 'none; the node is being created' : formatValue(input)}`,
    `recorded: ${formatAction(recorded)}`,
    `replayed: ${formatAction(replayed)}`,
    ...describeField(recorded, replayed),
  ].map(escapeControlCharacters);
}

function describeField(recorded: Action, replayed: Action): string[] {
  if (!('name' in recorded && 'name' in replayed) || recorded.name !== replayed.name) return [];
  const difference = findDifference(recorded.args, replayed.args)!;
  const [index, ...keys] = difference.path;
  if (index === undefined) return [];
  const field = keys.length === 0 ? `argument ${Number(index) + 1}` : keys.join('.');
  const [before, now] = [difference.recorded, difference.replayed].map(formatValue);
  return [`changed:  ${field} from ${before} to ${now}`];
}

function formatAction(action: Action): string {
  if ('name' in action) return `${action.name}(${action.args.map(formatValue).join(', ')})`;
  return action.error === undefined ? 'no further output' : `error: ${action.error}`;
}

function formatValue(value: unknown): string {
  const text = format(value);
  return text.length <= VALUE_LENGTH_MAX ? text : `${text.slice(0, VALUE_LENGTH_MAX)}...`;
}

function format(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, VALUE_LENGTH_MAX));
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof BytesChecksum) return `<${value.length} bytes>`;
  if (ArrayBuffer.isView(value)) return `<${value.byteLength} bytes>`;
  if (Array.isArray(value)) return `[${value.slice(0, VALUE_LENGTH_MAX).map(format).join(', ')}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{ ${fields.map(([key, field]) => `${key}: ${format(field)}`).join(', ')} }`;
}
