import { join } from 'node:path';
import { Run } from '../application/run';
import { VERSION } from '../common/bundle';
import { InputError } from '../common/input-error';
import { rejectExtraArgument } from '../common/options';
import { EventLogWriter } from '../history/event-log';
import { replayScenario } from '../history/replay-scenario';
import { createSavedRun, EVENTS_FILE, RUN_BYTES_MAX, RUN_FILE } from '../history/saved-run';
import { withPathsFrom } from '../inputs/app-programs';
import { Failures } from './simulation/failures';
import { EVENTS_FORMAT, SAVED_RUN_FORMAT } from '../outputs/output-formats';
import { requireMayOverwrite, writeOutput } from '../outputs/overwrite-rule';
import { outputMode, secretsUsedBy, testIncludesSecrets } from '../outputs/secrets/run-secrets';
import { withholdRun } from '../outputs/secrets/withheld';

/**
 * Saves a finished run as `run --save` does, with the operations and faults that the test added. The
 * commands `replay`, `view` and `explain` accept the directory. If the run may use secrets, its
 * events and reasons are saved only with `RINGSIM_INCLUDE_SECRETS=yes`.
 * @throws InputError if the run has not finished, or the files cannot be written
 */
export function saveRun(run: Run, directory: string): void;
export function saveRun(run: Run, directory: string, extra?: unknown): void {
  rejectExtraArgument('saveRun', extra, 'it takes no options');
  if (!(run instanceof Run) || typeof directory !== 'string')
    throw new InputError('saveRun', 'pass the run that finish() returned, and a directory');
  const failures = Failures.of(run);
  if (failures === undefined) write(run, directory);
  else
    failures.withoutLooking(() => {
      write(run, directory);
    });
}

function write(run: Run, directory: string): void {
  const { scenario, seed, verdicts, expected } = run;
  const lines: string[] = [];
  const header = { scenario: scenario.name, seed, level: 'outcomes' } as const;
  const log = new EventLogWriter(header, Infinity, (line) => lines.push(`${line}\n`));
  run.events.replayInto(log).finish();
  const events = { level: header.level, kept: log.kept, leftOut: run.events.leftOut };
  const record = { ...run.record(), scenario: withPathsFrom(directory, replayScenario(run)) };
  const results = { verdicts, expected, events };
  const hasSecrets = secretsUsedBy(scenario).length > 0;
  const withheld = hasSecrets && !testIncludesSecrets() ? withholdRun(results, run) : undefined;
  const saved = createSavedRun(record, withheld?.results ?? results, VERSION);
  const text = `${JSON.stringify(saved, null, 2)}\n`;
  if (Buffer.byteLength(text) > RUN_BYTES_MAX)
    throw new InputError('saveRun', `the run has too many steps for ${RUN_FILE}; use fewer`);
  const file = join(directory, RUN_FILE);
  requireMayOverwrite(directory, file, SAVED_RUN_FORMAT);
  const mode = outputMode(hasSecrets);
  const ndjson = withheld?.log ?? lines.join('');
  writeOutput(directory, join(directory, EVENTS_FILE), EVENTS_FORMAT, ndjson, mode);
  writeOutput(directory, file, SAVED_RUN_FORMAT, text, mode);
}
