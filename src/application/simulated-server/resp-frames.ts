/** Splits either direction of a Redis connection into RESP values, and formats them for events. */

import { textOf } from '../../node/redis/protocol/byte-string';

/** A complete value. All strings have one Latin-1 character per byte. */
export interface Frame {
  /** The encoded value. */
  readonly bytes: string;
  /** The first byte, such as `$` for a bulk string. */
  readonly type: string;
  /** The content, or the elements of an aggregate; undefined for nil. */
  readonly value: string | readonly Frame[] | undefined;
}

const BULK_TYPES = '$=!';
const AGGREGATE_TYPES = '*%~>';
const TEXT_MAX = 200;

export class FrameReader {
  private input = '';

  /** Adds input, and returns the values that it completes. */
  read(bytes: string): Frame[] {
    const input = this.input + bytes;
    const frames: Frame[] = [];
    let start = 0;
    for (let frame; (frame = frameAt(input, start)) !== undefined; start += frame.bytes.length)
      frames.push(frame);
    this.input = input.slice(start);
    return frames;
  }
}

/** Returns undefined if the value is incomplete. Any other line counts as a simple value. */
function frameAt(input: string, start: number): Frame | undefined {
  let end = input.indexOf('\n', start) + 1;
  if (end === 0) return undefined;
  const type = input.charAt(start);
  const line = input.slice(start + 1, end).replace(/\r?\n$/, '');
  const hasLength = BULK_TYPES.includes(type) || AGGREGATE_TYPES.includes(type);
  let value: Frame['value'];
  if (!hasLength || !/^\d+$/.test(line)) value = hasLength || type === '_' ? undefined : line;
  else if (BULK_TYPES.includes(type)) {
    value = input.slice(end, end + Number(line));
    end += Number(line) + 2;
    if (end > input.length) return undefined;
  } else {
    const items: Frame[] = [];
    for (let left = Number(line) * (type === '%' ? 2 : 1); left > 0; left--) {
      const item = frameAt(input, end);
      if (item === undefined) return undefined;
      items.push(item);
      end += item.bytes.length;
    }
    value = items;
  }
  return { bytes: input.slice(start, end), type, value };
}

/** Returns the name and the arguments of a request. */
export function wordsOf({ bytes, value }: Frame): string[] {
  if (typeof value !== 'object') return bytes.match(/\S+/g) ?? [];
  return value.map((word) => (typeof word.value === 'string' ? word.value : ''));
}

export function formatReply({ type, value }: Frame): string {
  if (value === undefined) return '(nil)';
  if (typeof value === 'object') return abridge(`[${value.map(formatReply).join(', ')}]`);
  return BULK_TYPES.includes(type) ? JSON.stringify(displayText(value)) : displayText(value);
}

/** Decodes bytes for an event. */
export function displayText(bytes: string): string {
  return abridge(/^[\0-\x7f]*$/.test(bytes) ? bytes : textOf(bytes));
}

function abridge(text: string): string {
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}...` : text;
}
