/** An incremental parser for RESP2 replies. */

import { InputBuffer } from '../../node/redis/protocol/input-buffer';
import { ProtocolError, VALUE_BYTES_MAX } from '../../node/redis/protocol/request-parser';

export interface RespReply {
  readonly isError: boolean;
  /** The content of a bulk string, simple string, error or integer; otherwise undefined. */
  readonly bytes: Buffer | undefined;
  /** The elements, if the reply is an array. */
  readonly items?: readonly RespReply[];
}

interface OpenArray {
  readonly length: number;
  readonly items: RespReply[];
}

const LINE_BYTES_MAX = 65_536;
const ARRAY_DEPTH_MAX = 8;

function asBuffer(bytes: Uint8Array | undefined): Buffer | undefined {
  if (bytes === undefined || Buffer.isBuffer(bytes)) return bytes;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export class ReplyParser {
  private readonly incoming = new InputBuffer();
  /** Length of the bulk string being read, once its header has been parsed. */
  private valueBytes: number | undefined;
  /** The arrays whose elements are being read, outermost first. */
  private readonly arrays: OpenArray[] = [];

  /** @param bulkBytesMax the size limit of a bulk string */
  constructor(private readonly bulkBytesMax = VALUE_BYTES_MAX) {}

  push(chunk: Buffer): void {
    this.incoming.push(chunk);
  }

  /**
   * Returns the next reply, or undefined if it is incomplete.
   * @throws ProtocolError
   */
  next(): RespReply | undefined {
    for (;;) {
      const open = this.arrays.at(-1);
      const isFilled = open !== undefined && open.items.length === open.length;
      const element = isFilled ? this.endArray() : this.nextElement();
      if (element === undefined) return undefined;
      if (element === 'array') continue;
      const parent = this.arrays.at(-1);
      if (parent === undefined) return element;
      parent.items.push(element);
    }
  }

  /** Reads one value or the header of an array. Returns undefined if it is incomplete. */
  private nextElement(): RespReply | 'array' | undefined {
    if (this.valueBytes !== undefined) return this.takeValue(this.valueBytes);
    const line = asBuffer(this.incoming.takeLine());
    if ((line?.length ?? this.incoming.length) > LINE_BYTES_MAX)
      throw new ProtocolError('line too long');
    if (line === undefined) return undefined;
    switch (String.fromCharCode(line[0] ?? 0)) {
      case '+':
      case ':':
        return { isError: false, bytes: line.subarray(1) };
      case '-':
        return { isError: true, bytes: line.subarray(1) };
      case '$':
        return this.beginValue(line.toString('latin1', 1));
      case '*':
        return this.beginArray(line.toString('latin1', 1));
      default:
        throw new ProtocolError('unexpected reply type');
    }
  }

  private beginArray(length: string): 'array' {
    if (!/^[0-9]{1,6}$/.test(length)) throw new ProtocolError('invalid array length');
    if (this.arrays.length === ARRAY_DEPTH_MAX) throw new ProtocolError('arrays nested too deeply');
    this.arrays.push({ length: Number(length), items: [] });
    return 'array';
  }

  private endArray(): RespReply {
    return { isError: false, bytes: undefined, items: this.arrays.pop()!.items };
  }

  private beginValue(length: string): RespReply | undefined {
    if (length === '-1') return { isError: false, bytes: undefined };
    if (!/^[0-9]+$/.test(length)) throw new ProtocolError('invalid bulk length');
    const bytes = Number(length);
    if (bytes > this.bulkBytesMax)
      throw new ProtocolError(`bulk string of ${length} bytes is too large`);
    this.valueBytes = bytes;
    return this.takeValue(bytes);
  }

  private takeValue(length: number): RespReply | undefined {
    // Include the trailing CRLF.
    const bytes = asBuffer(this.incoming.take(length + 2));
    if (bytes === undefined) return undefined;
    this.valueBytes = undefined;
    return { isError: false, bytes: bytes.subarray(0, length) };
  }
}
