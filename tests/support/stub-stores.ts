import { EventEmitter, once } from 'node:events';
import { type Command, type Done, failure } from '../../src/hash-table/requests/command';
import { InMemoryStore } from './in-memory-store';

/**
 * A store in which every operation on a key that starts with `failed` or `unknown` has that
 * outcome.
 */
export class FailingStore extends InMemoryStore {
  override read(key: string, done: Done): void {
    if (!this.fails(key, done)) super.read(key, done);
  }

  override write(command: Command, done: Done): void {
    if (!this.fails(command.key, done)) super.write(command, done);
  }

  private fails(key: string, done: Done): boolean {
    const outcome = (['fail', 'unknown'] as const).find((word) => key.startsWith(word));
    if (outcome === undefined) return false;
    queueMicrotask(() => {
      done(failure(outcome, 'no quorum'));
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

  override read(key: string, done: Done): void {
    this.hold(key, () => {
      super.read(key, done);
    });
  }

  override write(command: Command, done: Done): void {
    this.hold(command.key, () => {
      super.write(command, done);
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
