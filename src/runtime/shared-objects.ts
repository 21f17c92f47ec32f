/** Stops a run whose code has changed a shared object in a way that could not be kept private. */

import { UnsupportedError } from '../simulation/execution-context';
import { finalChecks, isGuarded } from '../simulation/leak-guard';
import { changedKeys, PER_TURN, type Properties, propertiesOf, setProperty } from './built-ins';

const { getOwnPropertyDescriptor, getPrototypeOf, isExtensible, ownKeys } = Reflect;
const { is } = Object;

class Snapshot {
  private readonly properties: Properties;
  private readonly prototype: unknown;
  private readonly keys: PropertyKey[];
  private readonly isExtensible: boolean;

  constructor(
    private readonly target: object,
    readonly name: string,
  ) {
    this.properties = propertiesOf(target);
    this.prototype = getPrototypeOf(target);
    this.keys = ownKeys(target);
    this.isExtensible = isExtensible(target);
  }

  /** Runs much more often than `restore`, so it avoids descriptors where it can. */
  get mayHaveChanged(): boolean {
    const { target, keys } = this;
    if (ownKeys(target).length !== keys.length || getPrototypeOf(target) !== this.prototype)
      return true;
    for (const key of keys) {
      const saved = this.properties.get(key)!;
      const isEqual =
        'value' in saved
          ? is(saved.value, (target as Record<PropertyKey, unknown>)[key])
          : saved.get === getOwnPropertyDescriptor(target, key)?.get;
      if (!isEqual) return true;
    }
    return isExtensible(target) !== this.isExtensible;
  }

  /** Returns whether there was a change to undo. */
  restore(): boolean {
    const { target, properties } = this;
    const keys = changedKeys(target, properties).filter((key) => !PER_TURN.includes(key));
    for (const key of keys) setProperty(target, key, properties.get(key));
    return keys.length > 0;
  }

  renewed(): Snapshot {
    return this.mayHaveChanged ? new Snapshot(this.target, this.name) : this;
  }
}

export class SharedObjects {
  private snapshots: Snapshot[] = [];

  /** @param settle puts the objects in the state that they have between boots */
  constructor(private readonly settle?: () => void) {}

  add(target: object, name: string): void {
    this.snapshots.push(new Snapshot(target, name));
  }

  /**
   * Compares the objects when the leak guard ends, because that takes too long for every turn.
   * @param isPublic whether other code, such as a test, may have changed them since the last time
   */
  watch(isPublic: boolean): void {
    if (finalChecks.has(this.check) || !isGuarded()) return;
    if (isPublic) this.snapshots = this.snapshots.map((each) => each.renewed());
    finalChecks.add(this.check);
  }

  private readonly check = (): void => {
    this.settle?.();
    const changed = this.snapshots.filter((each) => each.mayHaveChanged && each.restore());
    if (changed.length === 0) return;
    throw new UnsupportedError(
      changed.map(({ name }) => name).join(', '),
      'a program or one of its packages changed this object indirectly, which other processes would see; assign or delete the property directly',
    );
  };
}
