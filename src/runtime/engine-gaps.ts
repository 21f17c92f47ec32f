/**
 * Lets processes supply the members of built-in objects that the engine lacks, such as
 * `Set.prototype.union`. Adding and deleting them in every turn would be slow, so each is an accessor
 * that stays until the leak guard ends. Between turns it gives what the engine had.
 */

import { cleanUps, isGuarded } from '../simulation/leak-guard';
import { propertyOf, setProperty } from './built-ins';

const KEY = Symbol.for('ringsim.engineGaps');

type Supply = (name: string, receiver: unknown) => unknown;

interface Gap {
  readonly owner: object;
  readonly key: PropertyKey;
  readonly isUnusable: boolean;
  readonly accessor: PropertyDescriptor;
  original?: PropertyDescriptor | undefined;
}

export class EngineGaps {
  /** Set during a turn. */
  supply: Supply | undefined;
  private readonly gaps = new Map<string, Gap>();
  /** The gaps whose accessors are in place. */
  private filled: Gap[] | undefined;
  private keepers = 0;

  /** @param isUnusable whether processes also supply the member if the engine has it */
  reserve(owner: object, key: PropertyKey, name: string, isUnusable: boolean): void {
    if (this.gaps.has(name)) return;
    const read = (receiver: unknown): unknown =>
      this.supply ? this.supply(name, receiver) : gap.original?.value;
    const accessor = {
      configurable: true,
      get(this: unknown): unknown {
        return read(this);
      },
      set(this: object, value: unknown): void {
        const enumerable = this !== owner;
        setProperty(this, key, { value, enumerable, writable: true, configurable: true });
      },
    };
    const gap: Gap = { owner, key, isUnusable, accessor };
    this.gaps.set(name, gap);
  }

  beginTurn(supply: Supply): void {
    this.supply = supply;
    if (this.filled !== undefined) return;
    cleanUps.add(this.restore);
    this.filled = [];
    for (const gap of this.gaps.values()) {
      gap.original = propertyOf(gap.owner, gap.key);
      if (gap.original !== undefined && !gap.isUnusable) continue;
      this.filled.push(gap);
      setProperty(gap.owner, gap.key, gap.accessor);
    }
  }

  endTurn(): void {
    this.supply = undefined;
    if (!isGuarded()) this.restore();
  }

  /**
   * Leaves the accessors in place between runs, until the returned function is called. Each change to
   * a built-in prototype makes the engine discard optimized code, which would slow down a search.
   */
  keep(): () => void {
    this.keepers++;
    return () => {
      this.keepers--;
      this.restore();
    };
  }

  private readonly restore = (): void => {
    if (this.keepers > 0) return;
    for (const { owner, key, accessor, original } of this.filled ?? [])
      // A test's assertion may have installed its own polyfill meanwhile.
      if (propertyOf(owner, key)?.get === accessor.get) setProperty(owner, key, original);
    this.filled = undefined;
  };
}

/** Every copy of ringsim in a realm uses the same accessors. */
export function engineGaps(): EngineGaps {
  if (!(KEY in globalThis)) setProperty(globalThis, KEY, { value: new EngineGaps() });
  return Reflect.get(globalThis, KEY) as EngineGaps;
}
