/**
 * An incremental parser for RESP2 replies. It does not support arrays, because no command sent
 * through RespClient returns one.
 */

import { InputBuffer } from '../resp/input-buffer';
import { ProtocolError, VALUE_BYTES_MAX } from '../resp/request-parser';

export interface RespReply {
  readonly isError: boolean;
  /** The content of a bulk string, simple string, error or integer; undefined for a null reply. */
  readonly bytes: Buffer | undefined;
}

const LINE_BYTES_MAX = 65_536;

export class ReplyParser {
  private readonly incoming = new InputBuffer();
  /** Length of the bulk string being read, once its header has been parsed. */
  private valueBytes: number | undefined;

  push(chunk: Buffer): void {
    this.incoming.push(chunk);
  }

  /**
   * Returns the next reply, or undefined if it is incomplete.
   * @throws ProtocolError
   */
  next(): RespReply | undefined {
    if (this.valueBytes !== undefined) return this.takeValue(this.valueBytes);
    const line = this.incoming.takeLine();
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
      default:
        throw new ProtocolError('unexpected reply type');
    }
  }

  private beginValue(length: string): RespReply | undefined {
    if (length === '-1') return { isError: false, bytes: undefined };
    if (!/^[0-9]+$/.test(length)) throw new ProtocolError('invalid bulk length');
    const bytes = Number(length);
    if (bytes > VALUE_BYTES_MAX)
      throw new ProtocolError(`bulk string of ${length} bytes is too large`);
    this.valueBytes = bytes;
    return this.takeValue(bytes);
  }

  private takeValue(length: number): RespReply | undefined {
    // Include the trailing CRLF.
    const bytes = this.incoming.take(length + 2);
    if (bytes === undefined) return undefined;
    this.valueBytes = undefined;
    return { isError: false, bytes: bytes.subarray(0, length) };
  }
}
