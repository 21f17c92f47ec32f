/** The commands that the report of `search` suggests. */

import type { Scenario } from '../../../scenario/model/scenario';
import { defaultFaultMode } from '../../../search/plan/options';
import type { FailureGroup } from '../../../search/results/outcomes';
import { NONDETERMINISM } from '../../../run/failure-identity';
import {
  hasOtherGenerator,
  type Search,
  type SeedRange,
} from '../../../search/results/saved-search';
import { formatFaultFlag } from '../../flags/fault-flags';
import {
  formatCommand,
  formatFlag,
  replayCommand,
  viewCommand,
  formatPluginFlags,
} from '../../files/scenario-file';
import type { Reproducer } from '../../../outputs/reproducer';

/** `explain` would keep the cause of every event of a runaway run in memory. */
const EXPLAINED_MAX = 10_000_000;

/** What the commands need to know about a search. */
export interface Searched {
  readonly search: Search;
  readonly scenarioFor: (seed: string) => Scenario;
  /** The directory in which each failure gets a subdirectory with its shrunk scenario. */
  readonly directory?: string | undefined;
}

/** Shell commands for investigating the first seed that triggered a failure. */
export interface Commands {
  readonly replay?: string;
  readonly explain?: string | undefined;
  readonly view?: string | undefined;
  /**
   * The command that minimizes the failing scenario, or that runs the minimized scenario if one
   * exists.
   */
  readonly shrink?: string | undefined;
}

/** Formats the command that repeats a search over a range of seeds. */
export function formatSearchCommand(
  { search, scenarioFor }: Searched,
  { first, last }: SeedRange,
): string {
  const { file, faults } = search;
  const isDefault = faults === defaultFaultMode(scenarioFor(String(first)));
  const mode = isDefault ? '' : faults === 'none' ? ' --no-faults' : formatFaultFlag(faults);
  const range = formatFlag('seeds', `${first}..${last}`);
  return `${formatCommand('search', file)} ${range}${mode}${formatPluginFlags(search)}`;
}

/** Formats the flags that make a command run the same code and faults as the search. */
function formatRunFlags(search: Search): string {
  return formatFaultFlag(search.faults) + formatPluginFlags(search);
}

/** Returns the parameters that repeat the first run of a group. */
function searchOf({ isAsWritten }: FailureGroup, search: Search): Search {
  return isAsWritten === true ? { ...search, faults: 'none' } : search;
}

export function replayOnly(group: FailureGroup, whole: Searched): Commands {
  const search = searchOf(group, whole.search);
  if (hasOtherGenerator(search)) return {};
  // Only a search runs a seed twice.
  if (group.check === NONDETERMINISM)
    return { replay: formatSearchCommand(whole, { first: group.seed, last: group.seed }) };
  return {
    replay: replayCommand(search.file, String(group.seed), undefined) + formatRunFlags(search),
  };
}

export function buildCommands(
  failure: FailureGroup,
  searched: Searched,
  reproducer: Reproducer | undefined,
): Commands {
  const search = searchOf(failure, searched.search);
  if (hasOtherGenerator(search) || failure.check === NONDETERMINISM)
    return replayOnly(failure, searched);
  const { file, faults } = search;
  const seed = String(failure.seed);
  const scenario = searched.scenarioFor(seed);
  const commandFor = (name: string) =>
    `${formatCommand(name, file)} ${formatFlag('seed', seed)}${formatRunFlags(search)}`;
  const subject = formatExplainFlag(failure, scenario, search);
  const isHang = failure.crash?.isHang === true;
  const saved = searched.directory === undefined ? undefined : reproducer?.file;
  const shrink = saved === undefined ? commandFor('shrink') : formatCommand('run', saved);
  // The viewer would hang too. With generated faults, `view` ends the run before the handler.
  const view =
    isHang && faults === 'none' ? undefined : viewCommand(file, scenario, seed, undefined);
  return {
    ...replayOnly(failure, searched),
    explain: subject === undefined ? undefined : `${commandFor('explain')} ${subject}`.trimEnd(),
    view: view && view + formatFaultFlag(faults),
    shrink: isHang ? undefined : shrink,
  };
}

/** Returns the flag that selects what `explain` should explain, or undefined if it cannot help. */
function formatExplainFlag(
  { check, crash }: FailureGroup,
  scenario: Scenario,
  search: Search,
): string | undefined {
  if (crash?.event === 0 || (crash?.isHang === true && crash.event > EXPLAINED_MAX))
    return undefined;
  // Without a flag, `explain` also looks for the cause of an exception.
  if (crash !== undefined) return crash.isHang ? `--event ${crash.event}` : '';
  // A check that passed unexpectedly has no cause to explain.
  const mustPass = search.faults !== 'none' || scenario.expect.some((each) => each.check === check);
  return mustPass ? formatFlag('check', check) : undefined;
}
