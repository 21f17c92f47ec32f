/**
 * Explains a saved run from its saved events, for runs that this version of ringsim cannot
 * reproduce.
 */

import { join } from 'node:path';
import { explainKept, type KeptHistory } from '../analysis/explain/kept-events';
import type { SimulationEvent } from '../history/event';
import { readEventLine, readHeader } from '../history/event-lines';
import { replayScenario } from '../history/replay-scenario';
import { editsOf, type SavedRun } from '../history/saved-run';
import { InputError } from '../scenario/input-error';
import { hintOf } from '../scenario/nearest-word';
import { drive } from './drive';
import { VERSION } from './program-name';
import { EVENTS_FILE, type KeptRun, LineFile } from './run-file';
import { formatVerdictLine } from './verdict-line';

/**
 * True if the run can be explained by rerunning it. An edited run always can: it is meant to
 * differ.
 */
export async function isRepeatable(saved: SavedRun): Promise<boolean> {
  const edits = editsOf(saved);
  if (saved.ringsim === VERSION || edits.world || edits.plan) return true;
  const run = await drive({ scenario: replayScenario(saved), seed: saved.seed }, []);
  return run.fingerprint === saved.fingerprint;
}

/** @throws InputError if the saved events cannot be read */
export function keptEventInLines({ folder, saved }: KeptRun, id: number): string[] {
  const file = join(folder, EVENTS_FILE);
  const lines = new LineFile(file);
  try {
    const { level } = readHeader(`${file}:1`, lines.next() ?? '');
    const { plan, scenario } = saved;
    const history: KeptHistory = {
      events: eventsIn(lines, file),
      level,
      plan,
      tickMicros: scenario.tickMicros,
    };
    return explainKept(history, id);
  } finally {
    lines.close();
  }
}

function* eventsIn(lines: LineFile, file: string): Generator<SimulationEvent> {
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    const event = readEventLine(`${file}:${lines.line}`, line);
    if (event !== undefined) yield event;
  }
}

/**
 * Returns the saved result of a check and an explanation of its first evidence event.
 * @throws InputError if the saved run has no such check
 */
export function keptCheckInLines(kept: KeptRun, name: string): string[] {
  const { verdicts, expected } = kept.saved;
  const all = [...expected.map(({ verdict }) => verdict), ...verdicts];
  const found = all.find(({ check }) => check === name);
  if (found === undefined) {
    const names = [...new Set(all.map(({ check }) => check))];
    throw new InputError(
      '--check',
      `unknown check ${JSON.stringify(name)}, ${hintOf(name, names)}`,
    );
  }
  const [first] = found.evidence;
  const shown = first === undefined ? [] : ['', ...keptEventInLines(kept, first)];
  return [`${formatVerdictLine(found, kept.saved.scenario)}.`, ...shown];
}
