/** The run that `explain` was asked about, and how to replay it. */

import { analyze, type Source } from '../../../run/sources/source';
import type { Task } from '../../../run/task';
import type { Scenario } from '../../../scenario/model/scenario';
import type { SingleOutputFile } from '../../files/single-output-file';
import { driveCommand, type OnCrash } from '../../runs/drive-command';
import type { StepSelection } from '../../runs/only-steps';
import type { UserSearch } from '../../runs/user-search';

export interface ExplainRequest {
  readonly scenario: Scenario;
  readonly source: (onCrash?: OnCrash) => Source;
  /** Whether to find the cause of a failure by reruns. */
  readonly reruns: boolean;
  /** The user's scenario and faults, with which a search confirms advice. */
  readonly search?: UserSearch;
  /** Present if the run has only some of the fault steps of the one that the user named. */
  readonly only?: StepSelection | undefined;
  /** The `--svg` file, if requested, and the caption of its diagram. */
  readonly picture: { readonly file: SingleOutputFile; readonly about: string } | undefined;
}

export function runPasses<T>(
  { source }: ExplainRequest,
  passes: Task<T>,
  onCrash?: OnCrash,
): Promise<T> {
  return driveCommand(analyze(source(onCrash), passes));
}
