/**
 * Keeps a program's changes to built-in objects, such as a polyfill, private to its boot. A browser
 * cannot give a process its own built-ins, so the changes are in place only during its turns.
 * `SharedObjects` finds the changes that bypass `changing`.
 *
 * A change through `super`, `?.` or a proxy is indirect, and cannot be confined to its process.
 */

import {
  changedKeys,
  type Descriptor,
  PER_TURN,
  type Properties,
  propertiesOf,
  propertyOf,
  setProperty,
} from '../built-ins';
import { program, realm } from './current-realm';
import { isObject, refuse } from './execution';
import { interceptStackHook } from './stack';

const { getOwnPropertyDescriptor, ownKeys } = Reflect;
const sharedObjects = program.plugin ? new Map(realm.sharedObjects) : realm.sharedObjects;

/** The changed properties, each in the version that is not in place. */
export type Changes = Map<object, Properties>;

let inactive: Changes = new Map();
/** The objects of which this turn may have changed any property, as they were before. */
const touched: Changes = new Map();
let areGuardsInPlace = false;

/** The function to call before the program changes each object of a reused library. */
export const watchers: { byObject?: WeakMap<object, () => void> } = {};

/** Swapping a property through a proxy is several times slower. */
const proxyTargets = new Map<object, object>();

/**
 * Returns a view of an object that notices every change, such as a `push`, so that each boot of a
 * plug-in has its own content.
 * @param convert is applied to each value that is assigned
 */
export function privately<T extends object>(
  target: T,
  convert?: (value: unknown, key: PropertyKey) => unknown,
): T {
  const changed = (key: PropertyKey) => {
    // An element of an array also changes its length.
    changing(view, Array.isArray(target) ? undefined : key);
    return target;
  };
  const view: T = new Proxy(target, {
    set: (_, key, value) => Reflect.set(changed(key), key, convert ? convert(value, key) : value),
    deleteProperty: (_, key) => Reflect.deleteProperty(changed(key), key),
    defineProperty: (_, key, given) => Reflect.defineProperty(changed(key), key, given),
  });
  proxyTargets.set(view, target);
  return view;
}

const runtimeObjects = new realm.SharedObjects(() => {
  activate(new Map());
});

export function watchSharedObjects(): void {
  realm.builtIns.watch(true);
  if (program.plugin) runtimeObjects.watch(false);
}

/** The value behind each getter of `accessorOf`. */
const initialValues = new Map<unknown, unknown>();

/** The boots of a plug-in also share the objects of the runtime. */
export function share<T>(value: T, name: string): T {
  if (!program.plugin || !isObject(value) || sharedObjects.has(value)) return value;
  sharedObjects.set(value, name);
  if (!proxyTargets.has(value)) runtimeObjects.add(value, name);
  for (const key of Object.getOwnPropertyNames(value)) {
    const property: Descriptor = getOwnPropertyDescriptor(value, key)!;
    share(property.value ?? initialValues.get(property.get), `${name}.${key}`);
  }
  return value;
}

/** Returns the accessors of a value that each boot can replace for itself. */
export function accessorOf(name: string, value: unknown, hasSetter: boolean): PropertyDescriptor {
  const cell = shareUnread({ value }, name);
  const get = () => cell.value;
  initialValues.set(get, value);
  return hasSetter
    ? { get, set: (given: unknown) => (changing(cell, 'value').value = given) }
    : { get };
}

/** Like `share`, but does not read the object's properties, which may evaluate a module. */
export function shareUnread<T extends object>(view: T, name: string): T {
  if (program.plugin) sharedObjects.set(view, name);
  return view;
}

/**
 * Returns an object that the program is about to change.
 * @param key the only property that will change, if that is known
 */
export function changing<T>(target: T, key?: PropertyKey): T {
  const object = target as object;
  watchers.byObject?.get(object)?.();
  if (!isShared(object) || touched.has(object)) return target;
  if (object === Error) interceptStackHook();
  if (key === undefined) touched.set(object, propertiesOf(object));
  else keep(object, key, propertyOf(object, key));
  return target;
}

function keep(target: object, key: PropertyKey, original: PropertyDescriptor | undefined): void {
  if (PER_TURN.includes(key) || inactive.get(target)?.has(key)) return;
  inactive.set(target, (inactive.get(target) ?? (new Map() as Properties)).set(key, original));
}

/** Returns the properties that the running boot has changed, with their original versions. */
export function changesSoFar(): Changes {
  if (touched.size === 0) return inactive;
  for (const [target, before] of touched)
    for (const key of changedKeys(target, before)) keep(target, key, before.get(key));
  touched.clear();
  return inactive;
}

export function isShared(target: unknown): boolean {
  return sharedObjects.has(target);
}

/** A property must stay configurable, so that its change can be undone. */
function reversible(target: object, key: unknown, descriptor: unknown): unknown {
  const configurable = getOwnPropertyDescriptor(target, key as string)?.configurable ?? true;
  return { ...(descriptor as object), configurable };
}

function freeze(target: object): never {
  refuse(`${sharedObjects.get(target)!} cannot be frozen, because the simulator shares it`);
}

/** The functions that change their first argument, and their other arguments if that is shared. */
const MUTATORS: Record<string, (target: object, args: unknown[]) => unknown[]> = {
  assign: (_, args) => args,
  set: (_, args) => args,
  deleteProperty: (_, args) => args,
  defineProperty: (target, [key, descriptor]) => [key, reversible(target, key, descriptor)],
  defineProperties(target, [given]) {
    const all: Record<PropertyKey, unknown> = { ...(given as object) };
    for (const key of ownKeys(all)) all[key] = reversible(target, key, all[key]);
    return [all];
  },
  setPrototypeOf: (_, args) => args,
  freeze,
  seal: freeze,
  preventExtensions: freeze,
};

const GUARDS = [Object, Reflect].flatMap((namespace: object) =>
  Object.entries(MUTATORS).flatMap(([name, adapt]) => {
    const owner = namespace as Record<string, ((...args: unknown[]) => unknown) | undefined>;
    const native = owner[name];
    if (native === undefined) return [];
    const guard = (target: unknown, ...args: unknown[]) =>
      isShared(target)
        ? native(changing(target), ...adapt(target as object, args))
        : native(changing(target), ...args);
    return { owner, name, native, guard };
  }),
);

/** Only turns see the runtime's own objects, so those keep a boot's changes until another one runs. */
function activate(changes: Changes): void {
  if (changes === inactive) return;
  inactive.forEach(swapOwn);
  changes.forEach(swapOwn);
  inactive = changes;
}

export function applyBuiltInChanges(changes = inactive, isGuarded = true): void {
  activate(changes);
  // A boot that has changed a built-in is likely to do so again.
  areGuardsInPlace = isGuarded || inactive.size > 0;
  if (!areGuardsInPlace) return;
  for (const { owner, name, guard } of GUARDS) owner[name] = guard;
  inactive.forEach(swapNative);
}

export function undoBuiltInChanges(): void {
  if (changesSoFar().size > 0) inactive.forEach(swapNative);
  if (areGuardsInPlace) for (const { owner, name, native } of GUARDS) owner[name] = native;
}

function swapOwn(properties: Properties, target: object): void {
  if (!realm.sharedObjects.has(target)) swap(properties, proxyTargets.get(target) ?? target);
}

function swapNative(properties: Properties, target: object): void {
  if (realm.sharedObjects.has(target)) swap(properties, target);
}

function swap(properties: Properties, target: object): void {
  // Setting an element of an array also changes its length, so all reads come first.
  const present: (PropertyDescriptor | undefined)[] = [];
  for (const key of properties.keys()) present.push(propertyOf(target, key));
  let i = 0;
  properties.forEach((other, key) => {
    setProperty(target, key, other);
    properties.set(key, present[i++]);
  });
}
