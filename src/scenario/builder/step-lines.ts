/** Ties the `line` of an `interrupt` step to the code of a scenario's programs and plug-ins. */

import { programOf, versionsOf } from './programs';
import { pluginsIn } from '../model/cluster-plugins';
import type { FaultStep, Interrupt } from '../model/fault-plan';
import { anchorAt, findAnchor } from '../model/line-anchors';
import { appMachines } from '../model/machines';
import type { Scenario } from '../model/scenario';
import { INJECTED, isGenerated } from '../model/step-ids';

/** Returns the number of a step's line, and the path and text of each file that it may name. */
function filesOf({ line = '', apps }: Interrupt, scenario: Scenario) {
  const colon = line.lastIndexOf(':');
  const programs = appMachines(scenario)
    .filter(({ address }) => apps?.includes(address) !== false)
    .flatMap(({ app }) => versionsOf(app).map(programOf));
  const all = [...programs, ...pluginsIn(scenario.cluster)].flatMap(({ sources }) =>
    Object.entries(sources),
  );
  const isNamed = ([file]: [string, string]) =>
    `/${file.replaceAll('\\', '/')}`.endsWith(`/${line.slice(0, colon)}`);
  return { number: Number(line.slice(colon + 1)), files: [...new Map(all.filter(isNamed))] };
}

/** Returns the lines that a step aims at, as `file:line`. A formatter may split one into several. */
export function linesOf(step: Interrupt, scenario: Scenario): string[] | undefined {
  const { line, anchor } = step;
  if (line === undefined || anchor === undefined) return line === undefined ? undefined : [line];
  const { number, files } = filesOf(step, scenario);
  const found = files.map(([file, source]) => ({ file, lines: findAnchor(source, anchor) }));
  // Two versions of a program may have files with the same name and the same code.
  const unmoved = found.filter(({ lines }) => lines.includes(number));
  return (unmoved.length > 0 ? unmoved : found).flatMap(({ file, lines }) =>
    lines.map((each) => `${file}:${each}`),
  );
}

/** Adds an anchor to each step with a line, unless that would change which lines it matches. */
export function withAnchors(scenario: Scenario): Scenario {
  const faults = scenario.faults.map((step): FaultStep => {
    if (!('interrupt' in step) || step.line === undefined || step.anchor !== undefined) return step;
    const { number, files } = filesOf(step, scenario);
    const [anchor, ...others] = files.flatMap(([, source]) => anchorAt(source, number) ?? []);
    const isShared = others.every(({ code }) => code === anchor!.code);
    return anchor !== undefined && isShared ? { ...step, anchor } : step;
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
    const [now] = linesOf(step, scenario)!;
    const why =
      now === undefined
        ? `its code, ${JSON.stringify(step.anchor!.code)}, is gone or cannot be told from a copy`
        : `${step.anchor === undefined ? 'that line' : now} made no matching call`;
    const fix = `correct its \`line\`${step.anchor === undefined ? '' : ' and remove its `anchor`'}, or remove the step and run "ringsim search --faults" (in a test, omit \`faults\`)`;
    return `the fault at ${step.line} never fired: ${why}; ${fix}`;
  });
  // Several steps may aim at one line.
  return [...new Set(problems)];
}
