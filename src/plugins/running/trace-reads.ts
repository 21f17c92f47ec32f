/**
 * Evaluates a property on proxies, to see what it reads. Each proxy wraps a copy, so the property
 * can change neither the states nor its memory.
 */

import type { NodeName } from '../../host/base/address';
import type { Property, RunContext } from './plugin-api';
import { AN_OBJECT, MISSING, type ReadSet } from './read-set';

/** A property that is traced in a transient state may follow a cycle of pointers forever. */
const READS_MAX = 100_000;
/** The members of the map of states that only tell which nodes are running. */
const MEMBERSHIP: readonly PropertyKey[] = ['size', 'has', 'keys'];

/** `instanceof` would not recognize the objects of another realm. */
const typeOf = (value: unknown) =>
  Object.prototype.toString.call(value).slice('[object '.length, -1);

/**
 * Adds the property's reads to `reads`, and returns false if it threw, so that some are unknown.
 * @param only limits the trace to one state, and gives the reads of `memory` a set of their own
 */
export function traceReads(
  property: Property,
  states: ReadonlyMap<NodeName, unknown>,
  run: RunContext,
  reads: ReadSet,
  only?: { readonly state: unknown; readonly memory: ReadSet },
): boolean {
  const tracer = new Tracer(reads, only);
  try {
    const byAddress = tracer.states(run.byAddress);
    property(tracer.states(states), {
      ...run,
      byAddress,
      memory: (only ? new Tracer(only.memory) : tracer).wrap(run.memory, 'memory'),
    });
    return true;
  } catch {
    return false;
  } finally {
    // The property may have kept a proxy.
    tracer.readsLeft = Infinity;
  }
}

class Tracer {
  /** One proxy for each object, so that `===` keeps its meaning. */
  private readonly proxies = new Map<unknown, unknown>();
  readsLeft = READS_MAX;

  constructor(
    private readonly reads: ReadSet,
    private readonly only?: { readonly state: unknown },
  ) {}

  states<Key>(states: ReadonlyMap<Key, unknown>): Map<Key, unknown> {
    const { reads, only } = this;
    const traced = new Map(states);
    for (const [key, state] of states)
      if (only === undefined || state === only.state)
        traced.set(key, this.read(state, '', state === undefined));
    return new Proxy(traced, {
      get(_, key) {
        reads.wantsStates ||= !MEMBERSHIP.includes(key);
        const member: unknown = Reflect.get(traced, key);
        return typeof member === 'function' ? (member.bind(traced) as unknown) : member;
      },
      ownKeys: () => ((reads.wantsStates = true), []),
    });
  }

  wrap(value: unknown, path: string): unknown {
    if (Object(value) !== value) return value;
    return this.proxies.getOrInsertComputed(value, () => this.proxyOf(value as object, path));
  }

  private read(value: unknown, path: string, isMissing = false): unknown {
    if (--this.readsLeft < 0) throw new RangeError('too many reads');
    if (isMissing) this.reads.add(path, MISSING);
    else if (Object(value) === value) this.reads.add(path, AN_OBJECT);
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
    const noteKey = (key: string | symbol) => {
      this.reads.add(pathTo(path, String(key)), key in copy ? 'present' : MISSING);
    };
    return new Proxy(copy, {
      get: (_, key) => {
        const value: unknown = Reflect.get(copy, key);
        const isBuiltIn = key in (isList ? Array.prototype : Object.prototype) && key !== 'length';
        if (typeof key === 'symbol' || (isBuiltIn && !Object.hasOwn(copy, key))) return value;
        return this.read(value, pathTo(path, key), !(key in copy));
      },
      has: (_, key) => (noteKey(key), key in copy),
      getOwnPropertyDescriptor: (_, key) => (
        key in copy ? noteKeys() : noteKey(key),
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
          return typeof key === 'symbol'
            ? member
            : this.read(member, pathTo(path, key), !(key in original));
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
