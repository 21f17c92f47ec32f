/** Applies the playground's actions to a text, and runs the result. */

import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import type { Action, Cut } from '../../../src/viewer/playground/action';
import { writeAction } from '../../../src/viewer/playground/write-action';
import { scenarioOf } from '../../support/yaml-files';

/** @throws Error with the reason if the action is refused */
export function act(text: string, at: number, action: Action, cuts: readonly Cut[] = []): string {
  const written = writeAction({ file: 'x.yaml', text, seed: '1' }, { ...action, at, cuts });
  if ('problem' in written) throw new Error(written.problem);
  return written.text;
}

export function read(key: string, coordinator?: number): Action {
  return { kind: 'read', key, value: '', coordinator };
}

export function runOf(text: string) {
  return runAsWritten(scenarioOf(text), { seed: '1', events: 'messages' });
}
