/** Everything that loaded libraries can change: their variables, and the objects that those lead to. */

import {
  changedKeys,
  type Descriptor,
  type Properties,
  propertiesOf,
  setProperty,
} from '../../runtime/built-ins';
import { isShared, watchers } from '../../runtime/process/built-in-changes';
import { isObject } from '../../runtime/process/execution';

/** A part of the state, with the value that it had when it was saved. */
interface Cell {
  hasChanged(): boolean;
  /** Returns false if the change cannot be undone. */
  restore(): boolean;
}

export interface Variable {
  readonly read: () => unknown;
  /** Undefined if no function assigns to it. */
  readonly write?: ((value: unknown) => void) | undefined;
}

type Collection = Map<unknown, unknown> & Set<unknown>;
const COLLECTIONS = [Map, Set, WeakMap, WeakSet];
/** A sparse list can be too long to copy. */
const LIST_ITEMS_MAX = 2 ** 21;

/** The built-in classes that keep no hidden state, or whose state `SavedState` reads. */
const TRANSPARENT =
  /^(Object|Array|RegExp|\w*Error|(Weak)?(Map|Set)|EventEmitter|Text(En|De)coder)$/;

/** Whether an object is an instance of a class such as `Promise` or `Socket`, or is a generator. */
function hasHiddenState(object: object, properties: Properties): boolean {
  // Async generators are the runtime's own, so no built-in prototype identifies them.
  if (Symbol.asyncIterator in object && 'next' in object) return true;
  let builtIn = Object.getPrototypeOf(object) as object | null;
  while (builtIn !== null && !isShared(builtIn))
    builtIn = Object.getPrototypeOf(builtIn) as object | null;
  const isIterator = typeof builtIn === 'object' && builtIn !== null && 'next' in builtIn;
  if (!isIterator && TRANSPARENT.test(builtIn?.constructor.name ?? 'Object')) return false;
  // Express extends a prototype with `Object.create`.
  const own = Reflect.ownKeys(object).map((key) => properties.get(key)!);
  return (
    own.length === 0 || own.some((each) => 'value' in each && typeof each.value !== 'function')
  );
}

/** A decoder may hold the first bytes of a character. */
function flushing(decoder: { decode(): string }): Cell {
  const restore = () => {
    try {
      decoder.decode();
    } catch {
      // With `fatal`, it rejects those bytes, but it has dropped them too.
    }
    return true;
  };
  return { hasChanged: () => false, restore };
}

export class SavedState {
  /** False if some of the state cannot be read. */
  isComplete = true;
  private readonly cells: Cell[] = [];
  /** The cells that have changed before, or that could change unnoticed, as a registry does. */
  private readonly volatile = new Set<Cell>();
  private readonly objects = new Set<object>([globalThis]);
  private readonly prototypes = new Set<unknown>();
  private readonly listeners = new Set<unknown>();
  private readonly watchers = new Map<object, () => void>();
  private readonly weak = new Map<Collection, Collection>();

  constructor(variables: readonly Variable[]) {
    for (const { read, write } of variables) {
      try {
        const saved = read();
        this.reach(saved);
        const hasChanged = () => !Object.is(read(), saved);
        if (write)
          this.addVolatile({
            hasChanged,
            restore: () => {
              write(saved);
              return true;
            },
          });
      } catch {
        // Its declaration has not run, or it is a static field and `this` is an instance.
      }
    }
    let visited = 0;
    // A set's iterator also visits what is added meanwhile.
    for (const object of this.objects) {
      if (!isShared(object)) this.add(object);
      if (++visited === this.objects.size)
        for (const [target, native] of this.weak)
          this.entriesOf(target, native).forEach(this.reach);
    }
    for (const [target, native] of this.weak) this.addCollection(target, native);
    if (this.isComplete)
      this.watchers.forEach((each, object) =>
        (watchers.byObject ??= new WeakMap()).set(object, each),
      );
  }

  get hasChanged(): boolean {
    return this.cells.some((cell) => cell.hasChanged());
  }

  /**
   * Returns false if a change cannot be undone.
   * @param isThorough whether to compare every cell, which costs about as much as a load
   */
  restore(isThorough: boolean): boolean {
    if (isThorough) for (const cell of this.cells) if (cell.hasChanged()) this.volatile.add(cell);
    for (const cell of this.volatile) if (!cell.restore()) return false;
    return true;
  }

  private readonly reach = (value: unknown) => isObject(value) && this.objects.add(value);

  private add(object: object): void {
    if (ArrayBuffer.isView(object) || object instanceof ArrayBuffer) {
      const {
        buffer = object as ArrayBuffer,
        byteOffset,
        byteLength,
      } = object as Partial<Uint8Array>;
      const bytes = new Uint8Array(buffer, byteOffset, byteLength);
      const saved = bytes.slice();
      const hasChanged = () => saved.some((byte, i) => byte !== bytes[i]);
      this.addVolatile({
        hasChanged,
        restore: () => {
          bytes.set(saved);
          return true;
        },
      });
      return;
    }
    const saved = propertiesOf(object);
    saved.forEach(({ value, get, set }: Descriptor = {}) => {
      [value, get, set].forEach(this.reach);
    });
    if (typeof object === 'function') this.prototypes.add(saved.get('prototype')?.value);
    else if (!this.prototypes.has(object) && !saved.has('constructor')) {
      if (hasHiddenState(object, saved)) this.isComplete = false;
      const native = COLLECTIONS.find((kind) => object instanceof kind)?.prototype as
        Collection | undefined;
      if (native && 'keys' in (native as object)) this.addCollection(object as Collection, native);
      else if (native) this.weak.set(object as Collection, native);
    }
    const cell = {
      hasChanged: () => changedKeys(object, saved).length > 0,
      restore: () =>
        changedKeys(object, saved).every((key) => setProperty(object, key, saved.get(key))),
    };
    this.watchers.set(object, () => this.volatile.add(cell));
    this.cells.push(cell);
    // The watcher sees only the program's assignments, not those of `push`, `on` or `exec`.
    const isEmitter = '_events' in object && !saved.has('constructor');
    if (isEmitter) this.listeners.add(saved.get('_events')?.value);
    const hasLastIndex = object instanceof RegExp && (object.global || object.sticky);
    if (isEmitter || hasLastIndex || this.listeners.has(object)) this.volatile.add(cell);
    else if (Array.isArray(object)) this.addList(object, cell);
    else if (object instanceof TextDecoder) this.addVolatile(flushing(object));
  }

  /** Libraries have thousands of lists, so a boot compares only their items, which is much faster. */
  private addList(list: unknown[], whole: Cell): void {
    if (list.length > LIST_ITEMS_MAX) this.isComplete = false;
    if (!this.isComplete || Object.isFrozen(list)) return;
    const saved = Array.from({ length: list.length }, (_, i) => list[i]);
    const hasChanged = () =>
      list.length !== saved.length || saved.some((item, i) => !Object.is(item, list[i]));
    this.addVolatile({ hasChanged, restore: () => !hasChanged() || whole.restore() });
  }

  private addVolatile(cell: Cell): void {
    this.cells.push(cell);
    this.volatile.add(cell);
  }

  /** Returns keys and values in turn. Only a weak key that the libraries hold can outlast a boot. */
  private entriesOf(target: Collection, native: Partial<Collection>): unknown[] {
    const keys =
      native.keys?.call(target) ?? [...this.objects].filter((key) => native.has!.call(target, key));
    return [...keys].flatMap((key): unknown[] => [key, native.get?.call(target, key)]);
  }

  /** @param native the built-in methods, which a subclass may override */
  private addCollection(target: Collection, native: Collection): void {
    const read = () => this.entriesOf(target, native);
    const put = Reflect.get(native, 'get' in native ? 'set' : 'add');
    const saved = read();
    saved.forEach(this.reach);
    const hasChanged = () => {
      const now = read();
      return now.length !== saved.length || now.some((each, i) => !Object.is(each, saved[i]));
    };
    const restore = () => {
      if (!hasChanged()) return true;
      read().forEach((key, i) => i % 2 === 0 && native.delete.call(target, key));
      for (let i = 0; i < saved.length; i += 2)
        Reflect.apply(put, target, [saved[i], saved[i + 1]]);
      return true;
    };
    this.addVolatile({ hasChanged, restore });
  }
}
