/** Hand-made runs for the matchers, and what the matchers say. */

import { stripVTControlCharacters } from 'node:util';
import { Application } from '../../src/experiment/application';
import { History } from '../../src/history/history';
import type { ClientOperation } from '../../src/history/operation';
import type { ObservedRun } from '../../src/jest/observation';
import { cluster } from '../../src/scenario/builder/cluster';
import { Story } from './hand-made-events';

export const SEED = '7';

/** A history to be told, for `observation`. */
export function history(keptMax?: number): Story<History> {
  return new Story(new History('outcomes', keptMax));
}

/** What the matchers see of a run of `nodes` nodes with this history. */
export function observation(
  { sink: events, now }: Story<History>,
  nodes = 5,
  operations: readonly ClientOperation[] = [],
): ObservedRun {
  const scenario = cluster({ nodes, name: 'told' });
  const record = () => new Application(scenario, SEED).run();
  return { scenario, seed: SEED, events, now, operations, idleSteps: [], record };
}

/** The message with which an assertion fails, without colours and the commands that explain it. */
export function messageOf(assert: () => void): string {
  try {
    assert();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return stripVTControlCharacters(message).replace(/\n\nTo see .*$/s, '');
  }
  throw new Error('the assertion passed');
}
