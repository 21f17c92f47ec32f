import { applyChange, type Entry } from '../../src/node/data/apply-change';
import { NO_VERSION } from '../../src/node/data/record';
import { type Command, type Done, readCommand, success } from '../../src/node/requests/command';
import type { KeyPage, KeyValueStore } from '../../src/node/redis/key-value-store';

/** An in-memory store that responds in a microtask and never fails. */
export class InMemoryStore implements KeyValueStore {
  private readonly kept = new Map<string, Entry>();

  submit(command: Command, done: Done): undefined {
    if (command.operation === 'read') this.read(command.key, done);
    else this.write(command, done);
  }

  read(key: string, done: Done): void {
    this.apply(readCommand(key), done);
  }

  write(command: Command, done: Done): void {
    this.apply(command, done);
  }

  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    const keys = [...this.kept.keys()];
    const next = from + count;
    queueMicrotask(() => {
      done({ keys: keys.slice(from, next), next: next < keys.length ? next : 0 });
    });
  }

  count(done: (keys: number | undefined) => void): void {
    queueMicrotask(() => {
      done(this.kept.size);
    });
  }

  info(): ReturnType<KeyValueStore['info']> {
    return { Store: { keys: this.kept.size } };
  }

  private apply({ key, change }: Command, done: Done): void {
    const { entry, result } = applyChange(change, this.find(key), Date.now());
    if (entry === undefined) this.kept.delete(key);
    else this.kept.set(key, entry);
    queueMicrotask(() => {
      done(success(result, NO_VERSION, entry?.expiresAt));
    });
  }

  private find(key: string): Entry | undefined {
    const found = this.kept.get(key);
    return (found?.expiresAt ?? Infinity) > Date.now() ? found : undefined;
  }
}
