/**
 * Computes the size, digest and type of each message for the simulated network. If the same message
 * is sent several times in a row, they are computed only once.
 */

import type { Digest } from '../host/base/fields';
import type { Catalog, Message } from '../host/base/message';
import { messageName } from '../host/base/segment';
import { unwrap } from './envelope';
import type { Parcel } from './network/emulnet';
import type { MutationDetector } from './mutation-detector';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export class ParcelMaker {
  /** Sees every message, and returns the operations that it serves. */
  classify: ((message: Message) => readonly string[] | undefined) | undefined;
  private readonly isDigested: boolean;
  /** The message that `parcel` describes. */
  private latest: Message | undefined;
  /**
   * One wrapper object that is reused for every message, because the network does not retain it.
   */
  private readonly parcel: Mutable<Parcel> = {
    kind: '',
    name: '',
    operations: undefined,
    isDivisible: false,
    isRequest: false,
    content: undefined,
    bytes: 0,
    encodedBytes: 0,
    type: 0,
    digestLow: 0,
    digestHigh: 0,
  };

  /**
   * @param hasFingerprint whether the run needs message digests
   * @param sent detects messages that are modified after being sent; undefined if that check is off
   */
  constructor(
    private readonly messages: Catalog,
    private readonly digest: Digest,
    hasFingerprint: boolean,
    private readonly sent: MutationDetector | undefined,
    private readonly bytesOf?: (message: Message) => number | undefined,
  ) {
    this.isDigested = hasFingerprint || sent !== undefined;
  }

  /** Wraps a message with its size, digest and type. The result is valid until the next call. */
  of(content: Message): Parcel {
    const { parcel, digest } = this;
    const message = unwrap(content);
    parcel.content = content;
    if (this.classify !== undefined) parcel.operations = this.classify(message);
    if (this.latest === message) return parcel;
    const kind = this.messages.kindOf(message);
    if (this.isDigested) {
      digest.reset();
      this.messages.digest(message, digest, kind);
    }
    parcel.kind = message.kind;
    parcel.name = kind.isRequest ? messageName(message) : message.kind;
    parcel.isDivisible = kind.isDivisible;
    parcel.isRequest = kind.isRequest;
    this.latest = message;
    parcel.encodedBytes = this.messages.size(message, kind);
    parcel.bytes = this.bytesOf?.(message) ?? parcel.encodedBytes;
    parcel.type = kind.number;
    parcel.digestLow = digest.low;
    parcel.digestHigh = digest.high;
    this.sent?.onSend(message, digest.low, digest.high);
    return parcel;
  }
}
