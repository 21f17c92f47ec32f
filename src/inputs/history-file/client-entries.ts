/** Validates the entries of a Jepsen history, one at a time. */

import { formatValue } from '../../analysis/linearizability/models/values';
import { InputError } from '../../common/input-error';
import { type Located, requireShallow } from './edn';

/** An invocation or completion of a client's operation. */
export interface Entry {
  /** The location for error messages. */
  readonly place: string;
  /** The entry's number in the file, starting at 1. */
  readonly number: number;
  readonly line: number | undefined;
  readonly process: string | number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  /** All fields, as written. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/**
 * Returns the entries that do not belong to the nemesis, in file order.
 * @throws InputError if one is malformed
 */
export function clientEntries(file: string, parsed: readonly Located[]): Entry[] {
  return parsed.flatMap(({ value: entry, line }, i) => {
    const place = line === undefined ? `${file}: entry ${i + 1}` : `${file}:${line}`;
    const fields = (entry ?? {}) as Entry['fields'];
    const { process, key, value } = fields;
    if (nameOf(process) === 'nemesis') return [];
    requireShallow(entry, place);
    const type = nameOf(fields['type']);
    const f = nameOf(fields['f']);
    if ((typeof process !== 'number' && typeof process !== 'string') || f === undefined)
      throw new InputError(
        place,
        `expected a map with the fields "process", "type", "f" and "value", but found ${formatValue(entry)}`,
      );
    if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info')
      throw new InputError(
        place,
        `the "type" field must be invoke, ok, fail or info, but found ${formatValue(fields['type'])}`,
      );
    if (value === undefined && (type === 'invoke' ? !isRead(f) : type === 'ok' && isRead(f)))
      throw new InputError(
        place,
        'the "value" field is missing; set it to nil or null if the operation has no value',
      );
    if (hasInexactNumber([key, value]))
      throw new InputError(
        place,
        'an integer is too large to compare exactly; write it as a string',
      );
    return { place, number: i + 1, line, process, type, f, fields };
  });
}

export function isRead(f: string): boolean {
  return f === 'read' || f === 'get';
}

/** Normalizes a keyword, which JSON histories may write in uppercase or with its colon. */
function nameOf(keyword: unknown): string | undefined {
  return typeof keyword === 'string' ? keyword.replace(/^:/, '').toLowerCase() : undefined;
}

function hasInexactNumber(value: unknown): boolean {
  if (typeof value === 'object' && value !== null)
    return Object.values(value).some(hasInexactNumber);
  return Number.isInteger(value) && !Number.isSafeInteger(value);
}
