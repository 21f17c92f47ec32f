/** Hand-built runs for testing the matchers and their messages. */

import { stripVTControlCharacters } from 'node:util';
import { createApplication } from '../../../src/application/create-application';
import { eventListOf } from '../../../src/history/event-list';
import { History } from '../../../src/history/history';
import type { ClientOperation } from '../../../src/history/operation';
import type { ObservedRun } from '../../../src/jest/observation';
import { cluster } from '../../../src/scenario/builder/cluster';
import { HistoryBuilder } from '../../support/history-builder';

export const SEED = '7';

/** Starts an event history to pass to `observation`. */
export function history(keptMax?: number): HistoryBuilder<History> {
  return new HistoryBuilder(new History('outcomes', keptMax));
}

/** Builds the matchers' view of a run from an event history. */
export function observation(
  { sink, now }: HistoryBuilder<History>,
  nodes = 5,
  operations: readonly ClientOperation[] = [],
): ObservedRun {
  const scenario = cluster({ nodes, name: 'told', store: true });
  const record = () => createApplication(scenario, SEED).run();
  return {
    scenario,
    seed: SEED,
    events: eventListOf(sink),
    now,
    operations,
    idleSteps: [],
    record,
  };
}

/** Returns an assertion's failure message, without colors or the trailing commands. */
export function messageOf(assert: () => void): string {
  try {
    assert();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return stripVTControlCharacters(message).replace(/\n\n(Explain|View): .*$/s, '');
  }
  throw new Error('the assertion passed');
}
