/**
 * Evaluates a property on proxies, to see what it reads. Each proxy wraps a copy, so the property
 * can change neither the states nor its memory.
 */

import type { NodeName } from '../host/base/address';
import type { Property, RunContext } from '../plugins/running/plugin-api';
import { AN_OBJECT, type ReadSet } from './property-reads';

/** A property that is traced in a transient state may follow a cycle of pointers forever. */
const READS_MAX = 100_000;

/** `instanceof` would not recognize the objects of another realm. */
const typeOf = (value: unknown) =>
  Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Adds the property's reads to `reads`, and returns false if it threw, so that some are missing. */
export function traceReads(
  property: Property,
  states: ReadonlyMap<NodeName, unknown>,
  run: RunContext,
  reads: ReadSet,
): boolean {
  const tracer = new Tracer(reads);
  try {
    const byAddress = tracer.states(run.byAddress);
    property(tracer.states(states), {
      ...run,
      byAddress,
      memory: tracer.wrap(run.memory, 'memory'),
    });
    return true;
  } catch {
    return false;
  }
}

class Tracer {
  /** One proxy for each object, so that `===` keeps its meaning. */
  private readonly proxies = new Map<unknown, unknown>();
  private count = 0;

  constructor(private readonly reads: ReadSet) {}

  /** Which nodes are running is not part of their state, so keys and size do not count as reads. */
  states<Key>(states: ReadonlyMap<Key, unknown>): Map<Key, unknown> {
    return new Map(Array.from(states, ([key, state]) => [key, this.read(state, '')]));
  }

  wrap(value: unknown, path: string): unknown {
    if (Object(value) !== value) return value;
    if (!this.proxies.has(value)) this.proxies.set(value, this.proxyOf(value as object, path));
    return this.proxies.get(value);
  }

  private read(value: unknown, path: string): unknown {
    if (++this.count > READS_MAX) throw new RangeError('too many reads');
    if (Object(value) === value) this.reads.add(path, AN_OBJECT);
    else this.reads.add(path, typeof value === 'string' ? JSON.stringify(value) : String(value));
    return this.wrap(value, path);
  }

  private proxyOf(value: object, path: string): object {
    const type = typeOf(value);
    if (type === 'Map' || type === 'Set') return this.collection(value as Set<unknown>, path);
    if (type === 'Array') return this.record((value as unknown[]).slice(), path);
    if (type === 'Object')
      return this.record(
        Object.setPrototypeOf({ ...value }, Reflect.getPrototypeOf(value)) as object,
        path,
      );
    // Reads inside a function, a date or a typed array are invisible, so they may have varied.
    this.reads.hasVaried = true;
    return value;
  }

  private record(copy: object, path: string): object {
    const isList = Array.isArray(copy);
    const noteKeys = () => {
      this.reads.add(`Object.keys(${path || 'state'})`, `[${Object.keys(copy).join(', ')}]`);
      return Reflect.ownKeys(copy);
    };
    return new Proxy(copy, {
      get: (_, key) => {
        const value: unknown = Reflect.get(copy, key);
        const isBuiltIn = key in (isList ? Array.prototype : Object.prototype) && key !== 'length';
        if (typeof key === 'symbol' || (isBuiltIn && !Object.hasOwn(copy, key))) return value;
        return this.read(value, pathTo(path, key));
      },
      has: (_, key) => (noteKeys(), key in copy),
      getOwnPropertyDescriptor: (_, key) => (
        noteKeys(),
        Reflect.getOwnPropertyDescriptor(copy, key)
      ),
      ownKeys: noteKeys,
    });
  }

  /** Calling any method of a `Map` or `Set` counts as reading all of its entries. */
  private collection(original: Map<unknown, unknown> | Set<unknown>, path: string): object {
    let copy: typeof original | undefined;
    const readAll = () => {
      const keys = Array.from(original.keys(), (key) => this.read(key, `${path}.keys()`));
      if (!('get' in original)) return new Set(keys);
      return new Map(
        Array.from(original.values(), (each, i) => [keys[i], this.read(each, `${path}[]`)]),
      );
    };
    return new Proxy(Object.create(Reflect.getPrototypeOf(original)) as object, {
      get: (_, key) => {
        const member: unknown = Reflect.get(original, key);
        if (typeof member !== 'function')
          return typeof key === 'symbol' ? member : this.read(member, pathTo(path, key));
        this.read(original.size, pathTo(path, 'size'));
        return member.bind((copy ??= readAll())) as unknown;
      },
    });
  }
}

/** All elements of a list share one path. */
function pathTo(path: string, key: string): string {
  if (/^\d+$/.test(key)) return `${path}[]`;
  return path === '' ? key : `${path}.${key}`;
}
