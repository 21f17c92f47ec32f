/** Records which values of a key the coordinators have proposed to replace with which others. */

import type { EventSink, ViewFor } from '../../host/base/events';
import { compactValue } from '../state/compact-value';

type Value = string | undefined;

export class Proposals implements EventSink {
  readonly kinds = ['proposed'] as const;
  private readonly keys = new Map<string, Map<Value, Set<Value>>>();

  on({ data }: ViewFor<Proposals>): void {
    const { key, effects } = data;
    const successors = this.keys.getOrInsertComputed(key, () => new Map());
    for (const { isApplied, before, after } of effects)
      if (isApplied)
        successors
          .getOrInsertComputed(compactValue(before), () => new Set())
          .add(compactValue(after));
  }

  has(key: string, before: Value, after: Value): boolean {
    return this.keys.get(key)?.get(compactValue(before))?.has(compactValue(after)) === true;
  }
}
