/** Ties the lines of an `interrupt` step to the code of a scenario's programs and plug-ins. */

import { formatSite, NEAR_CALLERS, pathOf, type SourceSite } from '../../runtime/process-types';
import { programOf, versionsOf } from './programs';
import { pluginsIn } from '../model/cluster-plugins';
import type { FaultStep, Interrupt } from '../model/fault-plan';
import { anchorAt, findAnchor } from '../model/line-anchors';
import { appMachines } from '../model/machines';
import type { Scenario } from '../model/scenario';
import { INJECTED, isGenerated } from '../model/step-ids';

type Place = NonNullable<Interrupt['via']>[number];

function placesOf({ line, anchor, via = [] }: Interrupt): Place[] {
  return line === undefined ? [] : [{ line, ...(anchor && { anchor }) }, ...via];
}

/** Returns the number of a step's line, and the path and text of each file that it may name. */
function filesOf({ line }: Place, { apps }: Interrupt, scenario: Scenario) {
  const colon = line.lastIndexOf(':');
  const programs = appMachines(scenario)
    .filter(({ address }) => apps?.includes(address) !== false)
    .flatMap(({ app }) => versionsOf(app).map(programOf));
  const all = [...programs, ...pluginsIn(scenario.cluster)].flatMap(({ sources }) =>
    Object.entries(sources),
  );
  const name = `/${line.slice(0, colon)}`;
  const suffixOf = (file: string) => `/${file.replaceAll('\\', '/').replace(/^(\.\.\/)+/, '')}`;
  const named = all.filter(([file]) => `/${file.replaceAll('\\', '/')}`.endsWith(name));
  // A path starts where ringsim did, which may be below the directory from which a step names it.
  const files = named.length > 0 ? named : all.filter(([file]) => name.endsWith(suffixOf(file)));
  return { number: Number(line.slice(colon + 1)), files: [...new Map(files)] };
}

/** Returns where a line is in the current code, as `file:line`. A formatter may split it. */
function linesOf(place: Place, step: Interrupt, scenario: Scenario): string[] {
  const { line, anchor } = place;
  const { number, files } = filesOf(place, step, scenario);
  if (anchor === undefined) return [line, ...files.map(([file]) => `${file}:${number}`)];
  const found = files.map(([file, source]) => ({ file, lines: findAnchor(source, anchor) }));
  // Two versions of a program may have files with the same name and the same code.
  const unmoved = found.filter(({ lines }) => lines.includes(number));
  return (unmoved.length > 0 ? unmoved : found).flatMap(({ file, lines }) =>
    lines.map((each) => `${file}:${each}`),
  );
}

/** Returns a test of whether a call's path has each line of a step, which may omit directories. */
export function siteMatcherOf(step: Interrupt, scenario: Scenario) {
  const wanted = placesOf(step).map((place) => linesOf(place, step, scenario));
  const callersMax = scenario.nearCallersOnly ? NEAR_CALLERS : undefined;
  const known = new Map<SourceSite | undefined, boolean>();
  return (site: SourceSite | undefined): boolean =>
    known.getOrInsertComputed(site, () => {
      const path = pathOf(site, callersMax).map((each) => `/${formatSite(each)}`);
      const isOnPath = (line: string) => path.some((each) => each.endsWith(`/${line}`));
      return wanted.every((lines) => lines.some(isOnPath));
    });
}

/** Adds an anchor to each line of a step, unless that would change which lines it matches. */
export function withAnchors(scenario: Scenario): Scenario {
  const faults = scenario.faults.map((step): FaultStep => {
    if (!('interrupt' in step) || step.line === undefined) return step;
    const [first, ...via] = placesOf(step).map((place) => {
      const { number, files } = filesOf(place, step, scenario);
      const [anchor, ...others] = files.flatMap(([, source]) => anchorAt(source, number) ?? []);
      const isShared = others.every(({ code }) => code === anchor!.code);
      return anchor !== undefined && isShared ? { anchor, ...place } : place;
    });
    return { ...step, ...first, ...(via.length > 0 && { via }) };
  });
  return { ...scenario, faults };
}

/**
 * Says why each step with a line has not fired, and what to do. Such a run may pass only because its
 * code has moved. A search expects some of the steps that it generates to miss.
 */
export function describeUnfiredLines(
  { scenario, plan }: { scenario: Scenario; plan: { readonly faults: readonly FaultStep[] } },
  hasFired: (id: string) => boolean,
): string[] {
  const injected = plan.faults.filter(({ id }) => id.startsWith(INJECTED));
  const problems = [...scenario.faults, ...injected].flatMap((step) => {
    if (!('interrupt' in step) || step.line === undefined || hasFired(step.id)) return [];
    if (step.anchor === undefined && isGenerated(step.id)) return [];
    const places = placesOf(step);
    const now = places.map((place) => linesOf(place, step, scenario)[0]);
    const gone = places[now.indexOf(undefined)];
    const path = [step.anchor === undefined ? 'that line' : now[0], ...now.slice(1)].join(' via ');
    const why = gone
      ? `its code${gone === places[0] ? '' : ' under `via`'}, ${JSON.stringify(gone.anchor!.code)}, is gone or cannot be told from a copy`
      : `${path} made no matching call${step.skip ? ' after those that `skip` ignores' : ''}`;
    const fix = `correct its \`line\`${step.anchor === undefined ? '' : ' and remove its `anchor`'}, or remove the step and run "ringsim search --faults" (in a test, omit \`faults\`)`;
    return `the fault at ${step.line} never fired: ${why}; ${fix}`;
  });
  // Several steps may aim at one line.
  return [...new Set(problems)];
}
