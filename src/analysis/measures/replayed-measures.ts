import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import { KeyValueCollector, type KeyValueMeasures } from './key-value-measures';
import type { Measures } from './measures';

/** Adds `keyValue`, which is computed on first use, because most runs of a search never read it. */
export function withKeyValueMeasures(
  measures: Measures,
  run: RunRecord,
  events: Pick<History, 'replayInto' | 'leftOut'>,
  sentByNode: readonly number[],
): Measures {
  if (measures.store === undefined || events.leftOut > 0) return measures;
  let known: KeyValueMeasures | undefined;
  return {
    ...measures,
    get keyValue() {
      if (known !== undefined) return known;
      const collector = KeyValueCollector.of(run.scenario)!;
      for (const sink of collector.sinks) events.replayInto(sink);
      return (known = collector.finish(run, measures.load.kinds, sentByNode));
    },
  };
}
