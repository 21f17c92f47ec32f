/** Shrinks a failure that `search` found, and saves it. */

import { InputError } from '../../../common/input-error';
import {
  createReproducer,
  type Reproducer,
  reproducerYaml,
  saveReproducer,
} from '../../../outputs/reproducer';
import { changeLines } from '../../../search/report/changes';
import { UNCLASSIFIED } from '../../../search/results/saved-search';
import { isWithheld } from '../../../search/results/withheld-names';
import type { FailedRun } from '../../../search/report/search-report';
import { SEARCH_EFFORT } from '../../../search/shrink/effort';
import { shrinkAndExplain } from '../../../search/report/explain-shrunk';
import { formatCommand } from '../../files/scenario-file';
import { warn } from '../../terminal/terminal';
import { driveCommand } from '../../runs/drive-command';
import { findFailure } from '../shrink/shrink';
import { ShrinkDirectory } from '../shrink/shrink-directory';

interface SearchReproducer extends Reproducer {
  /** What the search and shrinking changed in the user's scenario. Only `--json` shows it. */
  readonly changes: readonly string[];
}

interface ReproduceOptions {
  readonly signal: AbortSignal;
  readonly jobs: number | undefined;
  /** A directory for all the files of `shrink`, which also lifts the limit on the effort. */
  readonly out: string | undefined;
  /** The files that the scenario was read from. */
  readonly inputs: readonly string[];
  readonly includeSecrets?: boolean | undefined;
  /** The lines of the report that other failures need. */
  readonly linesTaken: number;
}

/** Returns undefined if the failure cannot be shrunk. */
export async function reproduceFailure(
  failed: FailedRun,
  { signal, jobs, out, inputs, includeSecrets, linesTaken }: ReproduceOptions,
): Promise<SearchReproducer | undefined> {
  try {
    const { code, site } = failed.failure;
    const failure =
      code === UNCLASSIFIED || isWithheld(site) ? await findFailure(failed) : failed.failure;
    if (failure?.check !== failed.failure.check) return undefined;
    const options = { effortMax: out === undefined ? SEARCH_EFFORT : Infinity, signal };
    const shrunk = await driveCommand(
      shrinkAndExplain({ ...failed, failure }, linesTaken, options),
      { threads: jobs },
    );
    if (shrunk === undefined) return undefined;
    const changes = changeLines(failed.written, failed.scenario, shrunk.scenario);
    if (out === undefined)
      return {
        ...createReproducer(shrunk, formatCommand, saveReproducer(shrunk, inputs)),
        changes,
      };
    const text = reproducerYaml(shrunk, out);
    const { file } = await new ShrinkDirectory(out, inputs, includeSecrets).write(
      shrunk,
      failure,
      text,
      signal.aborted ? undefined : signal,
    );
    return { ...createReproducer(shrunk, formatCommand, { file, text }), changes };
  } catch (error) {
    if (!(error instanceof InputError) || out !== undefined) throw error;
    // An error in user code during a rerun must not change the verdict of the search.
    warn(`warning: the failure was not shrunk: ${error.message}`);
    return undefined;
  }
}
