import { EventEmitter, once } from 'node:events';
import type { Change } from '../../src/node/data/change';
import type { ChangeAnswer, StoreFailure, StoreResult } from '../../src/server/key-value-store';
import { InMemoryStore } from './in-memory-store';

/**
 * A store in which every operation on a key that starts with `failed` or `unknown` has that
 * outcome.
 */
export class FailingStore extends InMemoryStore {
  override read(key: string, done: (answer: StoreResult) => void): void {
    if (!this.fails(key, done)) super.read(key, done);
  }

  override put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: StoreResult) => void,
  ): void {
    if (!this.fails(key, done)) super.put(key, value, expiresAt, done);
  }

  override remove(key: string, done: (answer: StoreResult) => void): void {
    if (!this.fails(key, done)) super.remove(key, done);
  }

  override change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void {
    if (!this.fails(key, done)) super.change(key, change, done);
  }

  private fails(key: string, done: (answer: StoreFailure) => void): boolean {
    const outcome = (['failed', 'unknown'] as const).find((word) => key.startsWith(word));
    if (outcome === undefined) return false;
    queueMicrotask(() => {
      done({ outcome, reason: 'too few replicas' });
    });
    return true;
  }
}

/** A store that blocks reads and writes until the test releases them. */
export class BlockingStore extends InMemoryStore {
  /** The keys of the operations received so far. */
  readonly begun: string[] = [];
  private readonly resume = new Map<string, () => void>();
  private readonly arrivals = new EventEmitter();

  override read(key: string, done: (answer: StoreResult) => void): void {
    this.hold(key, () => {
      super.read(key, done);
    });
  }

  override put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: StoreResult) => void,
  ): void {
    this.hold(key, () => {
      super.put(key, value, expiresAt, done);
    });
  }

  /** Waits until `count` operations have been received in total. */
  async arrived(count: number): Promise<void> {
    while (this.begun.length < count) await once(this.arrivals, 'arrival');
  }

  release(key: string): void {
    this.resume.get(key)?.();
  }

  private hold(key: string, resume: () => void): void {
    this.begun.push(key);
    this.resume.set(key, resume);
    this.arrivals.emit('arrival');
  }
}
