/**
 * Explains a saved run by reading its events file. This is the fallback when the current version of
 * ringsim cannot reproduce the run.
 */

import { join } from 'node:path';
import { explainSavedEvent, type SavedHistory } from '../../../explain/explain-saved-event';
import type { SimulationEvent } from '../../../history/event';
import { readEventLine, readHeader } from '../../../history/event-log';
import { seededReplay } from '../../../history/replay-scenario';
import { EVENTS_FILE, detectEdits, type SavedRun } from '../../../history/saved-run';
import { driveRun } from '../../runs/drive-command';
import { VERSION } from '../../../common/bundle';
import { type SavedRunFile, FileLineReader } from '../../files/saved-run-file';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { missingCheckError } from './missing-check';
import type { ReportPart } from './reports';

/**
 * Whether this version of ringsim can reproduce a saved run. A run that the user has edited counts
 * as reproducible, because it is not expected to match the saved events.
 */
export async function isReproducible(saved: SavedRun): Promise<boolean> {
  const edits = detectEdits(saved);
  if (saved.ringsim === VERSION || edits.world || edits.plan) return true;
  const run = await driveRun(seededReplay(saved), []);
  return run.fingerprint === saved.fingerprint;
}

/**
 * Describes the event with the given id, using only the run's saved events.
 * @throws InputError if the saved events cannot be read
 */
export function describeSavedEvent({ directory, saved }: SavedRunFile, id: number): string[] {
  const file = join(directory, EVENTS_FILE);
  const lines = new FileLineReader(file);
  try {
    const { level } = readHeader(`${file}:1`, lines.next() ?? '');
    const { plan, scenario } = saved;
    const history: SavedHistory = {
      events: readEvents(lines, file),
      level,
      plan,
      scenario,
      tickMicros: scenario.tickMicros,
    };
    return explainSavedEvent(history, id);
  } finally {
    lines.close();
  }
}

function* readEvents(lines: FileLineReader, file: string): Generator<SimulationEvent> {
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    const event = readEventLine(`${file}:${lines.line}`, line);
    if (event !== undefined) yield event;
  }
}

/**
 * Returns the saved result of a check, with a description of the first event that the check
 * cites as evidence.
 * @throws InputError if the saved run has no such check
 */
export function explainSavedCheck(kept: SavedRunFile, name: string): ReportPart {
  const { verdicts, expected } = kept.saved;
  const all = [...expected.map(({ verdict }) => verdict), ...verdicts];
  const found = all.find(({ check }) => check === name);
  if (found === undefined)
    throw missingCheckError(name, [...new Set(all.map(({ check }) => check))]);
  const [first] = found.evidence;
  const lines = first === undefined ? [] : describeSavedEvent(kept, first);
  const result = formatVerdictLine(found, kept.saved.scenario);
  return { verdict: found, explanation: [{ lines }], result };
}
