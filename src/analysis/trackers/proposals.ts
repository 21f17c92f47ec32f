/** Records which values of a key the coordinators have proposed to replace with which others. */

import type { EventSink, ViewFor } from '../../host/base/events';

type Value = string | undefined;

export class Proposals implements EventSink {
  readonly kinds = ['proposed'] as const;
  private readonly keys = new Map<string, Map<Value, Set<Value>>>();

  on({ data }: ViewFor<Proposals>): void {
    const { key, effects } = data;
    const successors = this.keys.get(key) ?? new Map<Value, Set<Value>>();
    this.keys.set(key, successors);
    for (const { isApplied, before, after } of effects)
      if (isApplied)
        successors.set(before, (successors.get(before) ?? new Set<Value>()).add(after));
  }

  has(key: string, before: Value, after: Value): boolean {
    return this.keys.get(key)?.get(before)?.has(after) === true;
  }
}
