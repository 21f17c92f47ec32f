/** Reads the recording of one boot of a node, one block at a time. */

import { InputError } from '../common/input-error';
import type { NodeInput } from '../node/cluster/boundary';
import type { BootIdentity } from '../node/cluster/queries';
import type { Message } from '../host/base/message';
import { crc32 } from '../host/base/crc32';
import { decodeLatin1 } from '../host/base/utf8';
import {
  BLOCK_PREFIX_BYTES,
  BLOCK_TYPES,
  MAGIC,
  RECORDING_VERSION,
  type RecordingEnd,
  type RecordingHeader,
} from './format/blocks';
import { RepeatedMessages } from './format/repeated-messages';
import { ValueDecoder } from './format/value-decoder';
import { Version2Commands } from './format/version-2';

export interface RecordingFile {
  readonly path: string;
  /** Identifies the directory. The files of a node in one directory are its successive boots. */
  readonly directory: string;
  /** The size when the file was opened. A running node may append more, which is ignored. */
  readonly size: number;
  /** Returns fewer bytes only if the file has shrunk. */
  read(offset: number, length: number): Uint8Array;
}

export interface HostCall {
  /** The path of the host's function, such as `disk.submit`. */
  readonly name: string;
  readonly args: readonly unknown[];
  readonly hasThrown: boolean;
  /** The return value, or the `CallError` if the function threw. */
  readonly result: unknown;
}

/** One input of the node, and everything that the node did in response. */
export interface Step {
  /** The position in the recording, from 0. */
  readonly index: number;
  /** The monotonic clock in microseconds. */
  readonly micros: number;
  /** The wall clock in milliseconds. */
  readonly wall: number;
  /** Undefined in the first step, which constructs the node. */
  readonly input: NodeInput | undefined;
  readonly calls: readonly HostCall[];
  /** The message of the error that ended the step, and therefore the boot. */
  readonly error: string | undefined;
}

/** How a recording ends. Unless it is `complete`, the node may have run for longer. */
export type Ending =
  | { readonly kind: 'complete' | 'open' }
  | { readonly kind: 'stopped'; readonly problem: string }
  | { readonly kind: 'truncated' | 'damaged'; readonly offset: number };

/** Completes a sentence whose subject is the recording. */
export function describeEnding(ending: Ending): string {
  switch (ending.kind) {
    case 'complete':
      return 'is complete';
    case 'open':
      return 'has no end marker: the node is still running or was killed, or the file is truncated';
    case 'stopped':
      return `stopped early: ${ending.problem}`;
    default:
      return `is ${ending.kind} at byte ${ending.offset}`;
  }
}

class BlockReader {
  ending: Ending | undefined;
  /** The position of the next block. */
  offset = MAGIC.length + 1;
  private lastOffset = 0;

  constructor(private readonly file: RecordingFile) {}

  /** Returns the content of the next block of a type, or undefined once `ending` is set. */
  next(type: number): Uint8Array | undefined {
    while (this.ending === undefined) {
      const content = this.readBlock();
      if (content?.[0] === type) return content.subarray(1);
      if (content?.[0] !== BLOCK_TYPES.end) continue;
      const end = this.decode(content.subarray(1)) as RecordingEnd | undefined;
      const problem = end?.problem;
      this.ending ??= problem === undefined ? { kind: 'complete' } : { kind: 'stopped', problem };
    }
    return undefined;
  }

  /** Returns the value in the next block of a type. */
  nextValue(type: number): unknown {
    const content = this.next(type);
    return content && this.decode(content);
  }

  /** Ends the recording at the block that was read last. */
  markDamaged(): void {
    this.ending = { kind: 'damaged', offset: this.lastOffset };
  }

  private decode(content: Uint8Array): unknown {
    try {
      return new ValueDecoder().load(content).read();
    } catch {
      this.markDamaged();
      return undefined;
    }
  }

  private readBlock(): Uint8Array | undefined {
    const { file, offset } = this;
    const start = offset + BLOCK_PREFIX_BYTES;
    this.lastOffset = offset;
    const prefix = file.read(offset, BLOCK_PREFIX_BYTES);
    const view = new DataView(prefix.buffer, prefix.byteOffset, prefix.length);
    const length = prefix.length < BLOCK_PREFIX_BYTES ? Infinity : view.getUint32(0, true);
    if (start + length > file.size) {
      this.ending = offset === file.size ? { kind: 'open' } : { kind: 'truncated', offset };
      return undefined;
    }
    const content = file.read(start, length);
    if (length === 0 || crc32(content) !== view.getUint32(4, true)) {
      this.markDamaged();
      return undefined;
    }
    this.offset = start + length;
    return content;
  }
}

export class StepReader {
  private readonly blocks: BlockReader;
  private readonly decoder = new ValueDecoder();
  private readonly messages = new RepeatedMessages();
  private readonly version2: Version2Commands | undefined;
  private last = { index: -1, micros: 0, wall: 0 };

  constructor(private readonly recording: Recording) {
    this.blocks = new BlockReader(recording.file);
    if (recording.version === 2) this.version2 = new Version2Commands();
  }

  /** Set once `next` has returned undefined. */
  get ending(): Ending | undefined {
    return this.blocks.ending;
  }

  get bytesRead(): number {
    return this.blocks.offset;
  }

  next(): Step | undefined {
    const { blocks, decoder } = this;
    const { limit } = this.recording;
    if (limit?.step === this.last.index + 1)
      blocks.ending = { kind: 'stopped', problem: limit.problem };
    if (blocks.ending !== undefined) return undefined;
    if (decoder.isAtEnd) {
      const content = blocks.next(BLOCK_TYPES.steps);
      if (content === undefined) return undefined;
      decoder.load(content);
    }
    try {
      return (this.last = this.decodeStep());
    } catch {
      blocks.markDamaged();
      return undefined;
    }
  }

  private decodeStep(): Step {
    const { decoder, last, version2 } = this;
    const micros = last.micros + decoder.readCount();
    const wall = last.wall + (decoder.read() as number);
    const recorded = this.decodeInput();
    const input = version2?.upgradeInput(recorded) ?? recorded;
    const calls: HostCall[] = [];
    for (let number = decoder.readCount(); number !== 0; number = decoder.readCount()) {
      const name = this.recording.header.calls[number - 1];
      if (name === undefined) throw new RangeError('unknown host call');
      const args = decoder.readList();
      if (RepeatedMessages.isSend(name)) {
        const previous = this.messages.onSend(name, args.at(-1) as Message | null);
        args[args.length - 1] ??= previous;
      }
      if (name === 'reply' && version2 !== undefined)
        args[1] = version2.upgradeReply(args[0] as number, args[1]);
      calls.push({ name, args, hasThrown: decoder.read() === true, result: decoder.read() });
    }
    const error = decoder.read() as Step['error'];
    return { index: last.index + 1, micros, wall, input, calls, error };
  }

  private decodeInput(): Step['input'] {
    const input = this.decoder.read() as Step['input'] | null;
    if (input !== null && input?.kind !== 'ownMessage') return input;
    const message = this.messages.takeOwn()!;
    return input ?? { kind: 'ownMessage', message };
  }
}

export class Recording {
  private constructor(
    readonly file: RecordingFile,
    /** The format version. */
    readonly version: number,
    readonly header: RecordingHeader,
    /** An artificial end, before the step with this index. */
    readonly limit?: { readonly step: number; readonly problem: string },
  ) {}

  /**
   * Reads a file's header. Returns how the file ends instead if the header is incomplete or damaged.
   * @throws InputError if the file is not a recording, or has another format version
   */
  static open(file: RecordingFile): Recording | Ending {
    const prefix = file.read(0, MAGIC.length + 1);
    if (!MAGIC.startsWith(decodeLatin1(prefix.subarray(0, MAGIC.length))))
      throw new InputError(file.path, 'not a recording: pass a directory written by --record');
    const version = prefix[MAGIC.length];
    if (version === undefined) return { kind: 'truncated', offset: prefix.length };
    if (version !== RECORDING_VERSION && version !== 2) {
      throw new InputError(
        file.path,
        `the recording has format version ${version}, but this ringsim reads only versions 2 and ${RECORDING_VERSION}; use the release that wrote it`,
      );
    }
    const blocks = new BlockReader(file);
    const header = blocks.nextValue(BLOCK_TYPES.header) as RecordingHeader | undefined;
    if (header !== undefined) return new Recording(file, version, header);
    return blocks.ending?.kind === 'damaged'
      ? blocks.ending
      : { kind: 'truncated', offset: prefix.length };
  }

  endingBefore(step: number, problem: string): Recording {
    return new Recording(this.file, this.version, this.header, { step, problem });
  }

  steps(): StepReader {
    return new StepReader(this);
  }

  /** Returns undefined if the recording ends before the node has passed its startup checks. */
  readIdentity(): BootIdentity | undefined {
    return new BlockReader(this.file).nextValue(BLOCK_TYPES.identity) as BootIdentity | undefined;
  }
}
