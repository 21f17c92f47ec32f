import { applyChange, type Entry } from '../../src/node/data/apply-change';
import type { Change } from '../../src/node/data/change';
import type {
  ChangeAnswer,
  StoreResult,
  KeyPage,
  KeyValueStore,
} from '../../src/server/key-value-store';

/** An in-memory store that responds in a microtask and never fails. */
export class InMemoryStore implements KeyValueStore {
  private readonly kept = new Map<string, Entry>();

  read(key: string, done: (answer: StoreResult) => void): void {
    const found = this.find(key);
    queueMicrotask(() => {
      done(found === undefined ? { outcome: 'missing' } : { outcome: 'ok', ...found });
    });
  }

  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: (answer: StoreResult) => void,
  ): void {
    this.kept.set(key, { value, expiresAt });
    queueMicrotask(() => {
      done({ outcome: 'ok', value });
    });
  }

  remove(key: string, done: (answer: StoreResult) => void): void {
    const wasThere = this.find(key) !== undefined;
    this.kept.delete(key);
    queueMicrotask(() => {
      done(wasThere ? { outcome: 'ok', value: '' } : { outcome: 'missing' });
    });
  }

  change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void {
    const { entry, result } = applyChange(change, this.find(key), Date.now());
    if (entry === undefined) this.kept.delete(key);
    else this.kept.set(key, entry);
    queueMicrotask(() => {
      done({ outcome: 'ok', result });
    });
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

  private find(key: string): Entry | undefined {
    const found = this.kept.get(key);
    return (found?.expiresAt ?? Infinity) > Date.now() ? found : undefined;
  }
}
