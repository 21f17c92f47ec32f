import { type AppliedChange, applyChange } from '../../src/hash-table/data/apply-change';
import type { Entry } from '../../src/host/procedure';
import { luaEngine } from '../../src/lua/engine';
import { isProcedure } from '../../src/hash-table/data/procedure';
import { evaluateProcedure } from '../../src/node/redis/sandbox/procedure';
import { NO_VERSION } from '../../src/hash-table/data/record';
import {
  APPLIED,
  type Command,
  type Done,
  readCommand,
  success,
} from '../../src/hash-table/requests/command';
import type { KeyPage, KeyValueStore } from '../../src/node/redis/key-value-store';

/** An in-memory store that responds in a microtask and never fails. */
export class InMemoryStore implements KeyValueStore {
  private readonly kept = new Map<string, Entry>();
  private readonly writes = new Map<string, number>();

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

  private apply(command: Command, done: Done): void {
    const { key, change, operation } = command;
    const { entry, result } = isProcedure(change)
      ? this.run(command)
      : applyChange(change, this.find(key), Date.now());
    if (operation !== 'read' && result.status === 'applied')
      this.writes.set(key, (this.writes.get(key) ?? 0) + 1);
    if (entry === undefined) this.kept.delete(key);
    else this.kept.set(key, entry);
    queueMicrotask(() => {
      done(success(result, NO_VERSION, entry?.expiresAt));
    });
  }

  private run({ key, change }: Command): AppliedChange {
    const entry = this.find(key);
    const number = `${this.writes.get(key) ?? 0} ${Number(entry !== undefined)}`;
    const unmet = { ...APPLIED, status: 'unmet', number } as const;
    if (change.action === 'watch' || ![number, ''].includes(change.expected))
      return { entry, result: unmet };
    const output = evaluateProcedure(
      { program: change.operand, key, entry, now: Date.now() },
      () => luaEngine,
    );
    const previous = output.reply;
    if (output.status !== 'written') return { entry, result: { ...unmet, previous } };
    if (change.action === 'query') throw new Error('a read-only procedure wrote its key');
    return { entry: output.entry, result: { ...APPLIED, previous } };
  }

  private find(key: string): Entry | undefined {
    const found = this.kept.get(key);
    return (found?.expiresAt ?? Infinity) > Date.now() ? found : undefined;
  }
}
