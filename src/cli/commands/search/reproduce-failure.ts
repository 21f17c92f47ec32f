/** Shrinks a failure that `search` found. */

import { InputError } from '../../../common/input-error';
import { createReproducer, type Reproducer, reproducerYaml } from '../../../io/reproducer';
import type { Scenario } from '../../../scenario/model/scenario';
import type { SeededScenario } from '../../../scenario/model/seeding';
import { causeOf } from '../../../search/cause';
import { changeLines } from '../../../search/changes';
import type { FailureIdentity } from '../../../search/failure-identity';
import { UNCLASSIFIED } from '../../../search/saved-search';
import { SEARCH_EFFORT } from '../../../search/shrink/effort';
import { shrink } from '../../../search/shrink/shrink';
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
export async function shrinkFailure(
  written: Scenario,
  seeded: SeededScenario,
  found: FailureIdentity,
  signal: AbortSignal,
  out: string | undefined,
  linesTaken: number,
): Promise<Reproducer | undefined> {
  try {
    const failure = found.code === UNCLASSIFIED ? await findFailure(seeded) : found;
    if (failure?.check !== found.check) return undefined;
    const effortMax = out === undefined ? SEARCH_EFFORT : Infinity;
    const smallest = await driveCommand(shrink(seeded, failure, { effortMax, signal }));
    if (smallest === undefined) return undefined;
    const changes = changeLines(written, seeded.scenario, smallest.scenario);
    const cause = smallest.isUrgent === true ? [] : causeOf(smallest, { linesTaken });
    const shrunk = { ...smallest, check: found.check, changes, cause };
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
