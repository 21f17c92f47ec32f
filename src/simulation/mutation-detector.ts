/**
 * Detects messages that are mutated after being sent, by comparing digests. Freezing them is not an
 * option, because typed arrays cannot be frozen.
 */

import { Digest } from '../host/base/fields';
import type { Catalog, Message } from '../host/base/message';

/**
 * This many messages of a run are checked before and after each handler, which names the handler
 * that changed one. Later ones are checked only when a receiver's handler returns. That halves the
 * hashing, and still detects a change that a receiver has seen or made.
 */
export const CLOSELY_CHECKED_MESSAGES = 100_000;

/** Returns its argument, to which a subclass therefore adds its private fields. */
const Extender = function (target: object) {
  return target;
} as unknown as new (target: object) => object;

/**
 * Keeps a message's first digest in private fields of the message, which no other code can see. A
 * WeakMap of all messages would take a third of the time of a simple plug-in.
 */
class Stamp extends Extender {
  readonly #run: symbol;
  readonly #digest: number;

  constructor(message: Message, run: symbol, digest: number) {
    super(message);
    this.#run = run;
    this.#digest = digest;
  }

  static fits(message: Message): boolean {
    return !(#run in message) && Object.isExtensible(message);
  }

  static read(message: Message, run: symbol): number | undefined {
    return #run in message && message.#run === run ? message.#digest : undefined;
  }
}

export class MutationDetector {
  /** A message that outlives the run must not keep the detector alive. */
  private readonly run = Symbol();
  /** The digests of the messages that are frozen, or that another run has stamped. */
  private readonly unstamped = new WeakMap<Message, number>();
  /** The first `heldCount` are the messages that the running handler has received or sent. */
  private readonly held: Message[] = [];
  private heldCount = 0;
  private sentCount = 0;

  constructor(
    private readonly messages: Catalog,
    private readonly digest = new Digest(),
  ) {}

  /** Records a message's digest when it is first sent, for later comparison. */
  onSend(message: Message, low: number, high: number): void {
    if (Stamp.fits(message)) new Stamp(message, this.run, low ^ high);
    else if (this.firstDigest(message) === undefined) this.unstamped.set(message, low ^ high);
    this.sentCount++;
    if (this.checksClosely) this.held[this.heldCount++] = message;
  }

  /** Checks a message on delivery. Throws if it has been modified since it was sent. */
  onDeliver(message: Message): void {
    if (this.checksClosely) this.requireUnchanged(message);
    this.held[this.heldCount++] = message;
  }

  /**
   * Call this when a handler returns. Throws if the handler modified a message that it sent or
   * received.
   */
  release(): void {
    const { held, heldCount } = this;
    this.heldCount = 0;
    for (let i = 0; i < heldCount; i++) this.requireUnchanged(held[i]!);
  }

  private get checksClosely(): boolean {
    return this.sentCount <= CLOSELY_CHECKED_MESSAGES;
  }

  private firstDigest(message: Message): number | undefined {
    return Stamp.read(message, this.run) ?? this.unstamped.get(message);
  }

  private requireUnchanged(message: Message): void {
    this.digest.reset();
    this.messages.digest(message, this.digest);
    if ((this.digest.low ^ this.digest.high) === this.firstDigest(message)) return;
    const suspects = this.checksClosely ? '' : ', by its sender or a receiver';
    throw new Error(`a ${message.kind} message was changed after it was sent${suspects}`);
  }
}
