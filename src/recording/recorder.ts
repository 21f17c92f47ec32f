/**
 * Runs a cluster node and records its inputs and its host calls. Both are plain data, so the
 * recorder needs no knowledge of particular commands, messages or results.
 */

import type { NodeBoundary, NodeInput } from '../node/cluster/boundary';
import type { ClusterHost, ClusterNodeOptions } from '../node/cluster/cluster-host';
import { ClusterNode } from '../node/cluster/cluster-node';
import type { NodeQueries } from '../node/cluster/queries';
import type { Message } from '../host/base/message';
import {
  block,
  BLOCK_TYPES,
  type CallError,
  filePrefix,
  type RecordingHeader,
  valueBlock,
} from './format/blocks';
import { RepeatedMessages } from './format/repeated-messages';
import { ValueEncoder } from './format/value-encoder';
import { buildHost, listHostMembers } from './host-members';

const BLOCK_BYTES = 64 * 1024;

/** Where a recorder sends its output. No method may throw. */
export interface RecordingOutput extends Pick<RecordingHeader, 'ringsim' | 'clockOriginMicros'> {
  /** Returns the clock of `Host.monotonicNow` in whole microseconds. */
  nowMicros(): number;
  /** Appends bytes to the recording. It may call `Recorder.stop`. */
  write(bytes: Uint8Array): void;
  /** Called if the recorder has stopped because a value cannot be recorded. */
  onError(error: Error): void;
}

export class Recorder implements NodeBoundary {
  private readonly node: ClusterNode;
  private readonly encoder = new ValueEncoder();
  private readonly messages = new RepeatedMessages();
  private isOn = true;
  /** Whether the node's own code is running. Queries also call the host, but are not recorded. */
  private isInNode = false;
  /** The number of bytes in the encoder that belong to finished steps. */
  private finishedBytes = 0;
  private hasIdentity = false;
  // As in the simulator, the clocks stand still during a step, so each is recorded once per step.
  private micros = 0;
  private wall = 0;

  constructor(
    private readonly host: ClusterHost,
    options: ClusterNodeOptions,
    private readonly output: RecordingOutput,
  ) {
    const { functions, constants } = listHostMembers(host);
    const calls = [...functions.keys()];
    const { ringsim, clockOriginMicros } = output;
    output.write(filePrefix());
    output.write(valueBlock('header', { ringsim, options, constants, calls, clockOriginMicros }));
    const recordingHost = buildHost(calls, constants, {
      call: (path, index) => this.intercept(functions.get(path)!, index, path),
      monotonicNow: () => (this.isInNode ? Math.floor(this.micros / 1000) : host.monotonicNow()),
      wallNow: () => (this.isInNode ? this.wall : host.wallNow()),
    });
    this.beginStep(undefined);
    this.node = new ClusterNode(recordingHost, options);
    this.endStep(undefined);
  }

  get queries(): NodeQueries | undefined {
    return this.node.queries;
  }

  handle(input: NodeInput): void {
    this.beginStep(input);
    try {
      this.node.handle(input);
    } catch (error) {
      this.endStep(toCallError(error).message);
      throw error;
    }
    this.endStep(undefined);
  }

  /** Writes the finished steps. Must not be called during a step, unless `stop` follows. */
  flush(): void {
    const { finishedBytes } = this;
    if (!this.isOn || finishedBytes === 0) return;
    this.finishedBytes = 0;
    this.output.write(block(BLOCK_TYPES.steps, this.encoder.take().subarray(0, finishedBytes)));
  }

  /** Ends the recording for the rest of this boot, without stopping the node. */
  stop(): void {
    this.isOn = false;
    this.isInNode = false;
  }

  private beginStep(input: NodeInput | undefined): void {
    if (!this.isOn) return;
    const micros = this.output.nowMicros();
    const wall = this.host.wallNow();
    this.isInNode = true;
    this.write(micros - this.micros);
    this.write(wall - this.wall);
    const isRepeated = input?.kind === 'ownMessage' && input.message === this.messages.takeOwn();
    this.write(isRepeated ? null : input);
    this.micros = micros;
    this.wall = wall;
  }

  private endStep(error: string | undefined): void {
    this.isInNode = false;
    this.write(0);
    this.write(error);
    if (!this.isOn) return;
    this.finishedBytes = this.encoder.length;
    if (!this.hasIdentity && this.queries !== undefined) {
      this.hasIdentity = true;
      this.output.write(valueBlock('identity', this.queries.bootIdentity()));
    }
    if (this.finishedBytes >= BLOCK_BYTES) this.flush();
  }

  private intercept(call: (...args: unknown[]) => unknown, index: number, path: string) {
    const { encoder, messages } = this;
    // A checksum is enough to compare the bytes that the node writes to its disk.
    const omitsBytes = path.startsWith('disk.');
    const isSend = RepeatedMessages.isSend(path);
    return (...args: unknown[]): unknown => {
      if (!this.isInNode) return call(...args);
      this.write(index + 1);
      this.write(args.length);
      encoder.omitsBytes = omitsBytes;
      const previous = isSend ? messages.onSend(path, args.at(-1) as Message) : undefined;
      for (const argument of args) this.write(isSend && argument === previous ? null : argument);
      encoder.omitsBytes = false;
      this.isInNode = false;
      let result;
      try {
        result = call(...args);
      } catch (error) {
        this.endCall(true, toCallError(error));
        throw error;
      }
      this.endCall(false, result);
      return result;
    };
  }

  private endCall(hasThrown: boolean, result: unknown): void {
    this.write(hasThrown);
    this.write(result);
    this.isInNode = this.isOn;
  }

  private write(value: unknown): void {
    if (!this.isOn) return;
    try {
      this.encoder.write(value);
    } catch (error) {
      this.flush();
      this.stop();
      this.output.onError(error as Error);
    }
  }
}

export function toCallError(error: unknown): CallError {
  const { message = String(error), code } = (error ?? {}) as Partial<CallError>;
  return { message, code };
}
