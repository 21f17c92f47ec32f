/**
 * Keeps a program's changes to built-in objects, such as a polyfill, private to its boot. A browser
 * cannot give a process its own built-ins, so the changes are in place only during its turns.
 */

import { realm } from './current-realm';
import { unsupported } from './execution';

type Properties = Record<string | symbol, PropertyDescriptor | undefined>;

const { assign, getOwnPropertyDescriptor, getOwnPropertyDescriptors } = Object;
const { defineProperty, deleteProperty, ownKeys } = Reflect;
const { sharedObjects } = realm;

/** For each changed object, the simulator's properties during a turn, and otherwise the process's. */
const inactive = new Map<object, Properties>();
/** Every turn resets these, because stack traces differ between machines. */
const PER_TURN: unknown[] = ['stackTraceLimit', 'prepareStackTrace'];

/** Returns an object that the program is about to change. */
export function changing<T>(target: T): T {
  if (isShared(target) && !inactive.has(target)) inactive.set(target, propertiesOf(target));
  return target;
}

function isShared(target: unknown): target is object {
  return sharedObjects.has(target);
}

function propertiesOf(target: object): Properties {
  return assign(Object.create(null) as Properties, getOwnPropertyDescriptors(target));
}

/** A property must stay configurable, so that its change can be undone. */
function reversible(target: object, key: unknown, descriptor: unknown): unknown {
  const configurable = getOwnPropertyDescriptor(target, key as string)?.configurable ?? true;
  return { ...(descriptor as object), configurable };
}

function refuse(): never {
  unsupported(
    'a built-in object cannot be frozen or get another prototype, because the simulator shares it; skip this call in the simulation',
  );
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
  ...{ freeze: refuse, seal: refuse, preventExtensions: refuse, setPrototypeOf: refuse },
};

const GUARDS = [Object, Reflect].flatMap((namespace: object) =>
  Object.entries(MUTATORS).flatMap(([name, adapt]) => {
    const owner = namespace as Record<string, ((...args: unknown[]) => unknown) | undefined>;
    const native = owner[name];
    if (native === undefined) return [];
    const guard = (target: unknown, ...args: unknown[]) =>
      native(changing(target), ...(isShared(target) ? adapt(target, args) : args));
    return { owner, name, native, guard };
  }),
);

export function applyBuiltInChanges(): void {
  for (const { owner, name, guard } of GUARDS) owner[name] = guard;
  inactive.forEach(swap);
}

export function undoBuiltInChanges(): void {
  inactive.forEach(swap);
  for (const { owner, name, native } of GUARDS) owner[name] = native;
}

function swap(next: Properties, target: object): void {
  const current = propertiesOf(target);
  inactive.set(target, current);
  for (const key of ownKeys(current)) if (!(key in next)) deleteProperty(target, key);
  for (const key of ownKeys(next))
    if (!PER_TURN.includes(key)) defineProperty(target, key, next[key]!);
}
