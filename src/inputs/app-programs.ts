/** Finds and compiles the programs of `apps`. In memory, their paths start at the working directory. */

import { isAbsolute, join, relative, sep } from 'node:path';
import { mapApps, mapPaths, type ProgramLoader } from '../scenario/builder/programs';
import type { Scenario } from '../scenario/model/scenario';

/** Returns a loader for paths that start at a directory. The compiler is loaded on first use. */
export function programLoader(directory: string): ProgramLoader {
  // A builder asks again after each step, and even an unchanged program must be bundled.
  const programs = new Map<string, ReturnType<ProgramLoader>>();
  return (app) => {
    const { compileProgram } =
      // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
      require('../runtime/compiler/compile-program') as typeof import('../runtime/compiler/compile-program');
    const { run, cwd, replace } = mapPaths(app, (path) =>
      isAbsolute(path) ? path : join(directory, path),
    );
    const isTest = app.test !== undefined;
    const key = JSON.stringify([run, cwd, replace, isTest]);
    if (!programs.has(key))
      programs.set(key, compileProgram(run, process.cwd(), replace, false, isTest, cwd));
    return programs.get(key)!;
  };
}

/** Returns the scenario as a file in a directory must hold it, so that its paths resolve. */
export function withPathsFrom(directory: string, scenario: Scenario): Scenario {
  return mapApps(scenario, (app) =>
    mapPaths(app, (path) => relative(directory, path).replaceAll(sep, '/') || '.'),
  );
}
