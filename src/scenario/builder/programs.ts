/** Attaches compiled programs to the entries of `apps`, under a symbol key that JSON omits. */

import { type CompiledProgram, mapReplacements } from '../../runtime/process-types';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../model/scenario';
import type { AppOptions } from '../parts/apps';

/** Registered, because `jest.resetModules` loads a second copy of the library. */
const PROGRAM = Symbol.for('ringsim.program');

/** Compiles the program of an entry. Throws an InputError if it cannot. */
export type ProgramLoader = (app: AppOptions) => CompiledProgram;

export function withProgram(app: AppOptions, program: CompiledProgram): AppOptions {
  const attached = { ...app, run: program.file, digest: program.digest, [PROGRAM]: program };
  return app.replace === undefined ? attached : { ...attached, replace: program.replace };
}

/** Changes the path of an entry's program and those of its replacements. */
export function mapPaths(app: AppOptions, map: (path: string) => string): AppOptions {
  const { run, replace } = app;
  return { ...app, run: map(run), ...(replace && { replace: mapReplacements(replace, map) }) };
}

/** @throws InputError if the entry has lost its program, as it does in JSON */
export function programOf(app: AppOptions): CompiledProgram {
  const program = (app as { readonly [PROGRAM]?: CompiledProgram })[PROGRAM];
  if (program !== undefined) return program;
  throw new InputError(app.run, 'is not compiled: build the scenario with loadScenario or cluster');
}

/** Returns the programs of a scenario as plain data, one for each entry of `apps`. */
export function programsOf({ apps = [] }: Scenario): CompiledProgram[] {
  return apps.map(programOf);
}

/** The inverse of `programsOf`, for a scenario that was serialized. */
export function attachPrograms(scenario: Scenario, programs: readonly CompiledProgram[]): Scenario {
  return mapApps(scenario, (app, i) => withProgram(app, programs[i]!));
}

export function mapApps(
  scenario: Scenario,
  change: (app: AppOptions, index: number) => AppOptions,
): Scenario {
  return scenario.apps === undefined ? scenario : { ...scenario, apps: scenario.apps.map(change) };
}
