/** Attaches compiled programs to the entries of `apps`, under a symbol key that JSON omits. */

import { type CompiledProgram, mapReplacements } from '../../runtime/process-types';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../model/scenario';
import type { AppOptions } from '../sections/apps';

/** Registered, because `jest.resetModules` loads a second copy of the library. */
const PROGRAM = Symbol.for('ringsim.program');
const UPGRADE = Symbol.for('ringsim.upgrade');

/** Compiles the program of an entry. Throws an InputError if it cannot. */
export type ProgramLoader = (app: AppOptions) => CompiledProgram;

function withProgram(app: AppOptions, program: CompiledProgram): AppOptions {
  const { file, digest, cwd } = program;
  const attached = {
    ...app,
    run: file,
    ...(cwd !== undefined && { cwd }),
    digest,
    [PROGRAM]: program,
  };
  return app.replace === undefined ? attached : { ...attached, replace: program.replace };
}

/** Compiles the program of an entry, and its next version if it has one. */
export function withPrograms(app: AppOptions, load: ProgramLoader): AppOptions {
  const first = withProgram(app, load(app));
  return app.upgrade === undefined ? first : withUpgrade(first, load({ ...app, run: app.upgrade }));
}

function withUpgrade(app: AppOptions, next: CompiledProgram): AppOptions {
  const digest = `${app.digest!} ${next.digest}`;
  const attached = { ...app, upgrade: next.file, digest, [UPGRADE]: next };
  return attached;
}

/** Returns the versions of an entry whose code differs from that of a saved run. */
export function changedVersions(app: AppOptions, saved: AppOptions): AppOptions[] {
  const [now, before] = [app, saved].map(({ digest }) => digest?.split(' '));
  return versionsOf(app).filter((_, i) => now?.[i] !== before?.[i]);
}

/** Returns an entry as written and, if it has an `upgrade`, as it runs after that. */
export function versionsOf(app: AppOptions): AppOptions[] {
  const next = (app as { readonly [UPGRADE]?: CompiledProgram })[UPGRADE];
  if (next === undefined) return [app];
  const upgraded = { ...app, run: app.upgrade!, [PROGRAM]: next };
  return [app, upgraded];
}

/** Changes the paths of an entry's programs, working directory and replacements. */
export function mapPaths(app: AppOptions, map: (path: string) => string): AppOptions {
  const { run, upgrade, cwd, replace } = app;
  return {
    ...app,
    run: map(run),
    ...(upgrade !== undefined && { upgrade: map(upgrade) }),
    ...(cwd !== undefined && { cwd: map(cwd) }),
    ...(replace && { replace: mapReplacements(replace, map) }),
  };
}

/** @throws InputError if the entry has lost its program, as it does in JSON */
export function programOf(app: AppOptions): CompiledProgram {
  const program = (app as { readonly [PROGRAM]?: CompiledProgram })[PROGRAM];
  if (program !== undefined) return program;
  throw new InputError(app.run, 'is not compiled: build the scenario with loadScenario or cluster');
}

/** Returns the programs of a scenario as plain data: one for each entry of `apps`, then their upgrades. */
export function programsOf({ apps = [] }: Scenario): CompiledProgram[] {
  return [...apps, ...apps.flatMap((app) => versionsOf(app).slice(1))].map(programOf);
}

/** The inverse of `programsOf`, for a scenario that was serialized. */
export function attachPrograms(scenario: Scenario, programs: readonly CompiledProgram[]): Scenario {
  const upgrades = programs.slice(scenario.apps?.length);
  return mapApps(scenario, (app, i) => {
    const first = withProgram(app, programs[i]!);
    return app.upgrade === undefined ? first : withUpgrade(first, upgrades.shift()!);
  });
}

export function mapApps(
  scenario: Scenario,
  change: (app: AppOptions, index: number) => AppOptions,
): Scenario {
  return scenario.apps === undefined ? scenario : { ...scenario, apps: scenario.apps.map(change) };
}
