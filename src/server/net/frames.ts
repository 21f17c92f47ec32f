/**
 * Framing for peer connections: each frame is a 32-bit little-endian length followed by the
 * payload.
 */

/**
 * Maximum frame size, which is comfortably larger than a message that carries a maximum-size value.
 */
const FRAME_BYTES_MAX = 4 * 1024 * 1024;
const LENGTH_BYTES = 4;

export function encodeFrame(bytes: Uint8Array): Buffer {
  return encodeFrames([bytes]);
}

/** Encodes several frames into one buffer. */
export function encodeFrames(contents: readonly Uint8Array[]): Buffer {
  let size = 0;
  for (const bytes of contents) size += LENGTH_BYTES + bytes.length;
  const frames = Buffer.allocUnsafe(size);
  let position = 0;
  for (const bytes of contents) {
    frames.writeUInt32LE(bytes.length, position);
    frames.set(bytes, position + LENGTH_BYTES);
    position += LENGTH_BYTES + bytes.length;
  }
  return frames;
}

/** Reassembles frames from the chunks of a byte stream. */
export class FrameReader {
  private chunks: Buffer[] = [];
  private size = 0;

  /**
   * Calls `onFrame` for each complete frame.
   * @returns false if a frame exceeds the size limit, in which case the stream is unusable
   */
  read(chunk: Buffer, onFrame: (bytes: Buffer) => void): boolean {
    this.chunks.push(chunk);
    this.size += chunk.length;
    // Concatenate a large frame only once, after all of it has arrived.
    if (this.size < LENGTH_BYTES || this.size < LENGTH_BYTES + this.nextFrameLength())
      return this.isWithinLimit();
    let rest = this.chunks.length === 1 ? this.chunks[0]! : Buffer.concat(this.chunks);
    while (rest.length >= LENGTH_BYTES) {
      const length = rest.readUInt32LE(0);
      if (length > FRAME_BYTES_MAX) return false;
      if (rest.length < LENGTH_BYTES + length) break;
      onFrame(rest.subarray(LENGTH_BYTES, LENGTH_BYTES + length));
      rest = rest.subarray(LENGTH_BYTES + length);
    }
    this.chunks = rest.length === 0 ? [] : [rest];
    this.size = rest.length;
    return this.isWithinLimit();
  }

  private isWithinLimit(): boolean {
    return this.size < LENGTH_BYTES || this.nextFrameLength() <= FRAME_BYTES_MAX;
  }

  private nextFrameLength(): number {
    if (this.chunks[0]!.length < LENGTH_BYTES) this.chunks = [Buffer.concat(this.chunks)];
    return this.chunks[0]!.readUInt32LE(0);
  }
}
