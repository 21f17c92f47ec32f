/**
 * Keeps a program's changes to built-in objects, such as a polyfill, private to its boot. A browser
 * cannot give a process its own built-ins, so the changes are in place only during its turns.
 * `watchBuiltIns` finds the changes that bypass `changing`.
 */

import { snapshot } from '../built-ins';
import { program, realm } from './current-realm';
import { isObject, refuse } from './execution';

const { getOwnPropertyDescriptor, ownKeys } = Reflect;
const sharedObjects = program.plugin ? new Map(realm.sharedObjects) : realm.sharedObjects;

/** For each changed object, restores the simulator's state during a turn, and else the process's. */
export type Changes = Map<object, () => boolean>;

let inactive: Changes = new Map();
let areGuardsInPlace = false;

/** The boots of a plug-in also share the objects of the runtime. */
export function share<T>(value: T, name: string): T {
  if (!program.plugin || !isObject(value) || sharedObjects.has(value)) return value;
  sharedObjects.set(value, name);
  for (const key of Object.getOwnPropertyNames(value))
    share(getOwnPropertyDescriptor(value, key)!.value, `${name}.${key}`);
  return value;
}

/** Returns an object that the program is about to change. */
export function changing<T>(target: T): T {
  if (isShared(target) && !inactive.has(target)) inactive.set(target, snapshot(target));
  return target;
}

function isShared(target: unknown): target is object {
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
  ...{ freeze, seal: freeze, preventExtensions: freeze },
};

const GUARDS = [Object, Reflect].flatMap((namespace: object) =>
  Object.entries(MUTATORS).flatMap(([name, adapt]) => {
    const owner = namespace as Record<string, ((...args: unknown[]) => unknown) | undefined>;
    const native = owner[name];
    if (native === undefined) return [];
    const guard = (target: unknown, ...args: unknown[]) =>
      isShared(target) ? native(changing(target), ...adapt(target, args)) : native(target, ...args);
    return { owner, name, native, guard };
  }),
);

export function applyBuiltInChanges(changes = inactive, isGuarded = true): void {
  inactive = changes;
  // A snapshot of `Object` holds the guards if they were in place when it was taken.
  areGuardsInPlace = isGuarded || inactive.size > 0;
  if (!areGuardsInPlace) return;
  for (const { owner, name, guard } of GUARDS) owner[name] = guard;
  inactive.forEach(swap);
}

export function undoBuiltInChanges(): void {
  if (!areGuardsInPlace && inactive.size === 0) return;
  inactive.forEach(swap);
  for (const { owner, name, native } of GUARDS) owner[name] = native;
}

function swap(restore: () => boolean, target: object): void {
  inactive.set(target, snapshot(target));
  if (!restore()) inactive.delete(target);
}
