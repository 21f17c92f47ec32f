/** Describes how a plug-in's state changed, such as `log: 2 → 1 entries`. */

import { formatValue } from './message-fields';

const VALUE_WIDTH_MAX = 70;
/** A list of this many scalars or fewer is shown in full. */
const SHORT_LIST = 4;

/** A part of a state that changed. The values are formatted. */
export interface Change {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

export function formatChange({ path, before, after }: Change): string {
  return `${path}: ${before} → ${after}`;
}

/** Copies a state as plain data, because `inspect()` may return objects that later change. */
export function snapshotOf(value: unknown, parents: readonly unknown[] = []): unknown {
  if (typeof value === 'function' || parents.includes(value)) return undefined;
  if (!isCompound(value)) return value;
  const path = [...parents, value];
  const copy = (each: unknown) => snapshotOf(each, path);
  if (!(value instanceof Map) && Symbol.iterator in value)
    return Array.from(value as Iterable<unknown>, copy);
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, each]) => [String(key), copy(each)]));
}

/** Returns the parts that differ between two snapshots. */
export function diffStates(before: unknown, after: unknown, path = ''): Change[] {
  if (Object.is(before, after)) return [];
  const name = path || 'state';
  const whole = () => [{ path: name, before: formatState(before), after: formatState(after) }];
  if (Array.isArray(before) && Array.isArray(after)) {
    const items = before
      .slice(0, after.length)
      .flatMap((each, i) => diffStates(each, after[i], `${name}[${i}]`));
    if (before.length !== after.length)
      items.unshift({ path: name, before: `${before.length}`, after: `${after.length} entries` });
    const isShort = (list: unknown[]) => list.length <= SHORT_LIST && !list.some(isCompound);
    return items.length > 0 && isShort(before) && isShort(after) ? whole() : items;
  }
  if (!isCompound(before) || !isCompound(after)) return whole();
  const old = new Map(Object.entries(before));
  const current = new Map(Object.entries(after));
  return [...new Set([...old.keys(), ...current.keys()])].flatMap((key) =>
    diffStates(old.get(key), current.get(key), path === '' ? key : `${path}.${key}`),
  );
}

export function isCompound(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

export function formatState(value: unknown): string {
  return value === undefined ? 'none' : cutText(formatValue(value, SHORT_LIST), VALUE_WIDTH_MAX);
}

/** Shortens a formatted value, and drops the start of an item that does not fit. */
export function cutText(text: string, widthMax: number): string {
  if (text.length <= widthMax) return text;
  return `${text.slice(0, widthMax).replace(/(?<=, )[^,]{0,20}$/, '')}...`;
}
