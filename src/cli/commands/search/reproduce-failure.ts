/** Shrinks a failure that `search` found, and saves it. */

import { InputError } from '../../../common/input-error';
import { createReproducer, type Reproducer, reproducerYaml } from '../../../io/reproducer';
import { UNCLASSIFIED } from '../../../search/saved-search';
import type { FailedRun } from '../../../search/search-report';
import { SEARCH_EFFORT } from '../../../search/shrink/effort';
import { shrinkAndExplain } from '../../../search/shrink/explain-shrunk';
import { formatCommand } from '../../files/scenario-file';
import { warn } from '../../terminal/terminal';
import { driveCommand } from '../../runs/drive-command';
import { findFailure } from '../shrink/shrink';
import { ShrinkDirectory } from '../shrink/shrink-directory';

/**
 * Returns undefined if the failure cannot be shrunk.
 * @param out a directory for all the files of `shrink`, which also lifts the limit on the effort
 * @param linesTaken the lines of the report that other failures need
 */
export async function reproduceFailure(
  failed: FailedRun,
  signal: AbortSignal,
  out: string | undefined,
  linesTaken: number,
): Promise<Reproducer | undefined> {
  try {
    const failure =
      failed.failure.code === UNCLASSIFIED ? await findFailure(failed) : failed.failure;
    if (failure?.check !== failed.failure.check) return undefined;
    const options = { effortMax: out === undefined ? SEARCH_EFFORT : Infinity, signal };
    const shrunk = await driveCommand(
      shrinkAndExplain({ ...failed, failure }, linesTaken, options),
    );
    if (shrunk === undefined) return undefined;
    if (out === undefined) return createReproducer(shrunk, formatCommand);
    const text = reproducerYaml(shrunk, out);
    const { file } = await new ShrinkDirectory(out, []).write(shrunk, failure, text);
    return createReproducer(shrunk, formatCommand, { file, text });
  } catch (error) {
    if (!(error instanceof InputError) || out !== undefined) throw error;
    // An error in user code during a rerun must not change the verdict of the search.
    warn(`warning: the failure was not shrunk: ${error.message}`);
    return undefined;
  }
}
