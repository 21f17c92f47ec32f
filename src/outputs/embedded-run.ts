/** Collects what a page needs to repeat a run: its code, and the files that it uses. */

import { existsSync, readFileSync } from 'node:fs';
import { compileAsyncPlugin } from '../plugins/loading/async-plugin';
import { compileModule, PACKAGE_FILE } from '../plugins/loading/compile-module';
import { resolveModule } from '../plugins/loading/load-plugin';
import { runToEnd } from '../run/run-to-end';
import type { CompiledProgram } from '../runtime/process-types';
import { programsOf } from '../scenario/builder/programs';
import { pluginsIn } from '../scenario/model/cluster-plugins';
import { hasPrograms } from '../scenario/model/under-test';
import { endingAt } from '../search/plan/times';
import type { ViewerRun } from '../viewer/worker/protocol';
import { filesUsedBy, projectsOf, secretsAmong } from './secrets/run-secrets';
import { shownPath } from './secrets/secret-files';
import { secretVariables } from './secrets/secret-variables';

/** @throws InputError if a plug-in cannot be compiled for a browser */
export function embedRun(given: ViewerRun) {
  const { scenario, exception } = given;
  const { ticks, programs } = rehearse(given);
  const plugins = pluginsIn(scenario.cluster).map(({ kind, path, isAsync }) => ({
    kind,
    ...(isAsync ? embedAsyncPlugin(path!) : embedModule(path!)),
  }));
  const run: ViewerRun = {
    ...given,
    ...(plugins.length > 0 && {
      modules: Object.fromEntries(plugins.map(({ kind, module }) => [kind, module])),
      sources: Object.fromEntries(plugins.flatMap(({ texts }) => texts)),
    }),
    ...(scenario.apps !== undefined && {
      // The timeline should end with the clients, not with their time limit.
      scenario: ticks === undefined ? scenario : endingAt(scenario, ticks),
      limitTicks: scenario.durationTicks,
      programs: programs.map(({ module }) => module),
    }),
  };
  const used = [...programs, ...plugins].map((each) => each.used);
  // Imported JSON is data too.
  const data = used.flatMap(({ code, data }) => [
    ...data,
    ...code.filter((file) => file.endsWith('.json') && !PACKAGE_FILE.test(file)),
  ]);
  const secrets = [...secretsAmong(used), ...secretVariables(scenario, exception?.message)];
  return { run, dataFiles: data.map(shownPath), secrets };
}

/**
 * Runs the scenario to find the files that it uses. Apps forget those of other runs meanwhile. A
 * plug-in cannot, because it reads some of its files only when it is loaded.
 */
function rehearse({ scenario, seed }: ViewerRun) {
  const programs = programsOf(scenario);
  const earlier = programs.map(({ project: { known } }) => [known, { ...known }] as const);
  for (const [known] of earlier) for (const path in known) Reflect.deleteProperty(known, path);
  let ticks: number | undefined;
  try {
    if (projectsOf(scenario).length > 0) ({ ticks } = runToEnd(scenario, seed).counts);
  } catch {
    // The page's own run reports the error.
  }
  const embedded = programs.map(embedProgram);
  for (const [known, contents] of earlier) Object.assign(known, contents);
  return { ticks: hasPrograms(scenario) ? ticks : undefined, programs: embedded };
}

/** A directory keeps only the names that were used, unless the program has listed it. */
function embedProgram(program: CompiledProgram) {
  const { known, directory } = program.project;
  const contents = Object.entries(known).map(([path, content]) => {
    if (!path.endsWith('/') || `${path}.` in known) return [path, content] as const;
    const names = content.split('\0').filter((name) => path + name in known);
    return [path, names.join('\0')] as const;
  });
  const project = { directory, known: Object.fromEntries(contents), read: undefined };
  return { module: { ...program, project }, used: filesUsedBy(program.project) };
}

function embedAsyncPlugin(path: string) {
  return { ...embedProgram(compileAsyncPlugin(resolveModule(path))), texts: [] };
}

function embedModule(path: string) {
  const { inputs, ...module } = compileModule(path, 'browser');
  // The last source is the plug-in itself, which may be in a package.
  const files = module.sources
    .filter((file) => file === module.sources.at(-1) || !PACKAGE_FILE.test(file))
    .filter(existsSync);
  const texts = files.map((file) => [file, readFileSync(file, 'utf8')] as const);
  return { module, texts, used: { code: [resolveModule(path), ...inputs, ...files], data: [] } };
}
