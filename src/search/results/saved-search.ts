/** The file format of a saved search, which covers one shard or all seeds. */

import { HALF_OPEN } from '../../history/verdict';
import { canonicalJson } from '../../history/canonical-json';
import { parseJson, requireFormat } from '../../history/file-format';
import { FAULT_KINDS } from '../../common/fault-kinds';
import type { FaultMode } from '../plan/options';
import { InputError } from '../../common/input-error';
import {
  count,
  flag,
  list,
  object,
  oneOf,
  optional,
  type ValidatorOf,
  text,
} from '../../common/validators';
import type { Oversized } from '../../simulation/network/emulnet';
import type { Bounds } from '../coverage/bounds';
import { type Caveat, CAVEAT_KINDS } from '../coverage/caveats';
import type { CodeCount, CodeCounts } from '../coverage/code-coverage';
import type { CallCount, Coverage, KindCount } from '../coverage/coverage';
import { GENERATOR_VERSION } from '../generate/generator-version';
import type { Explored } from '../coverage/explored';
import type { ConstantRead } from '../../plugins/running/read-set';
import type { PropertyReads } from '../coverage/property-reads';
import type { Crash, FailureGroup, Goal, SearchResults } from './outcomes';
import { NO_RESULTS, ResultAccumulator } from './results';
import type { Tested, TestedCheck } from '../coverage/tested';
import { runsIn } from '../../run/result-rules';

const FORMAT = 'ringsim search';
const VERSION = 9;
/** The code of a group from format version 1 or 2. Its site is the reason by which it was grouped. */
export const UNCLASSIFIED = 'unclassified';

/** A range of seeds, including both bounds. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

/** The parameters that identify a search. */
export interface Search {
  /** The ringsim version. */
  readonly ringsim: string;
  readonly file: string;
  /** Digest of the scenario file. */
  readonly digest: string;
  /** Digest of the plug-ins and programs, if any. Formats before version 4 lack it. */
  readonly codeDigest?: string | undefined;
  /** Path of the `--protocol` module. */
  readonly protocol?: string | undefined;
  /** Path of the `--store` module. */
  readonly store?: string | undefined;
  readonly faults: FaultMode;
  /** The version of the fault generator; undefined if the search generates no faults. */
  readonly generator?: number | undefined;
  /** The seed range of the whole search, across all shards. */
  readonly seeds: SeedRange;
}

export interface SavedSearch {
  readonly search: Search;
  /** The seeds of this shard. */
  readonly part: SeedRange;
  /**
   * The results of this shard. If the search was interrupted, they cover only the first seeds of
   * `part`.
   */
  readonly found: SearchResults;
}

interface SearchFile extends SavedSearch {
  readonly format: typeof FORMAT;
  readonly version: typeof VERSION;
}

export function searchFile(saved: SavedSearch): SearchFile {
  return { format: FORMAT, version: VERSION, ...saved };
}

const seeds: ValidatorOf<SeedRange> = object<SeedRange>({ first: count, last: count });
const groups = list(
  object<FailureGroup>({
    check: text,
    code: text,
    site: optional(text),
    reason: text,
    runs: count,
    seed: count,
    crash: optional(object<Crash>({ event: count, isHang: flag })),
    isAsWritten: optional(flag),
  }),
);
const kinds = list(object<KindCount>({ kind: text, runs: count }));
const codeCounts = object<CodeCounts>({
  runs: count,
  counts: list(
    object<CodeCount>({
      file: text,
      line: count,
      decision: optional(text),
      isElse: optional(flag),
      runs: count,
    }),
  ),
});
const faultKinds = list(oneOf(...FAULT_KINDS));
const faultMode: ValidatorOf<FaultMode> = (value, place) => {
  (Array.isArray(value) ? faultKinds : oneOf('none', 'survivable', 'beyond'))(value, place);
};
const validateSearchFile = object<SearchFile>({
  format: oneOf(FORMAT),
  version: oneOf(VERSION),
  search: object<Search>({
    ringsim: text,
    file: text,
    digest: text,
    codeDigest: optional(text),
    protocol: optional(text),
    store: optional(text),
    faults: faultMode,
    generator: optional(count),
    seeds,
  }),
  part: seeds,
  found: object<SearchResults>({
    runs: count,
    passed: count,
    unknown: count,
    failures: groups,
    undecided: groups,
    broken: groups,
    decided: kinds,
    coverage: object<Coverage>({
      faults: kinds,
      events: kinds,
      calls: optional(
        list(object<CallCount>({ kind: text, line: text, seed: count, runs: count })),
      ),
      outageTicks: optional(count),
      skipsClock: optional(flag),
      skipped: optional(kinds),
      explored: optional(
        object<Explored>({
          schedules: count,
          simulated: count,
          steps: count,
          states: list(count),
          neverArrived: list(text),
        }),
      ),
    }),
    catches: optional(codeCounts),
    code: optional(codeCounts),
    reads: optional(
      list(
        object<PropertyReads>({
          property: text,
          constants: optional(list(object<ConstantRead>({ path: text, value: text }))),
        }),
      ),
    ),
    bounds: optional(
      object<Bounds>({
        clockStepTicks: count,
        diskDelayTicks: count,
        oversized: list(object<Oversized>({ kind: text, bytes: count })),
        unmeasured: count,
      }),
    ),
    tested: optional(
      object<Tested>({
        faults: faultKinds,
        checks: list(object<TestedCheck>({ check: text, faults: faultKinds })),
      }),
    ),
    goals: list(object<Goal>({ goal: text, isCondition: flag, runs: count })),
    caveats: list(object<Caveat>({ kind: oneOf(...CAVEAT_KINDS), subject: text, runs: count })),
  }),
});

/**
 * Parses a saved search.
 * @throws InputError if the JSON is not a valid saved search
 */
export function readSearch(place: string, json: string): SavedSearch {
  const parsed = parseJson(place, json);
  requireFormat(place, parsed, FORMAT, VERSION, 1);
  const value = upgraded(parsed as UnvalidatedFile);
  validateSearchFile(value, `${place}: search`);
  const { search, part, found } = value as SearchFile;
  const isWithin = part.first >= search.seeds.first && part.last <= search.seeds.last;
  if (!isWithin || found.runs > countOf(part)) {
    throw new InputError(place, 'the seed ranges are inconsistent; was the file edited?');
  }
  const isCounted = (parsed as UnvalidatedFile).version >= 8;
  return { search, part, found: isCounted ? found : withPassedRuns(found, part) };
}

/** Formats before version 8 did not count passed runs, and had only a caveat for half-open ones. */
function withPassedRuns(found: SearchResults, { first: seed }: SeedRange): SearchResults {
  const rest = Math.max(0, found.runs - found.unknown - runsIn(found.failures));
  const runs = Math.min(rest, found.caveats.find(({ kind }) => kind === 'halfOpen')?.runs ?? 0);
  const reason = 'a connection was half open, in this seed or in later ones';
  const excused = runs === 0 ? [] : [{ check: 'appsPass', code: HALF_OPEN, reason, runs, seed }];
  const undecided = [...excused, ...found.undecided];
  return { ...found, passed: rest - runs, unknown: found.unknown + runs, undecided };
}

interface UnvalidatedFile {
  readonly version: number;
  readonly search?: Partial<Search> | null;
  readonly found?: Partial<SearchResults> | null;
}

/** Adds the fields that earlier formats lack. The faults of version 1 came from the first generator. */
function upgraded(file: UnvalidatedFile): object {
  if (file.version === VERSION) return file;
  const generator = file.version > 1 || file.search?.faults === 'none' ? {} : { generator: 1 };
  const {
    failures,
    goals,
    undecided = [],
    broken = [],
    coverage = NO_RESULTS.coverage,
  } = file.found ?? {};
  // Versions 2 to 8 had the whole reason in `example`, and version 2 abridged `reason`.
  const upgradeGroup = (group: (FailureGroup & { example?: string }) | null) => {
    const { example, ...rest } = { ...group };
    const identity = file.version < 3 && { code: UNCLASSIFIED, site: rest.reason };
    return { ...rest, ...identity, reason: example ?? rest.reason };
  };
  const upgrade = (all: unknown) => (Array.isArray(all) ? all.map(upgradeGroup) : all);
  // Before version 4, only its wording distinguished a goal from a condition.
  const classify = (goal: Goal | null) => ({
    ...goal,
    isCondition: !/^the (assertion at|point where) /.test(goal?.goal ?? ''),
  });
  const found = {
    passed: 0,
    caveats: [],
    decided: [],
    ...file.found,
    failures: upgrade(failures),
    undecided: upgrade(undecided),
    broken: upgrade(broken),
    goals: file.version < 4 && Array.isArray(goals) ? goals.map(classify) : goals,
    coverage,
  };
  return { ...file, version: VERSION, search: { ...file.search, ...generator }, found };
}

export function faultFieldsOf(faults: FaultMode): Pick<Search, 'faults' | 'generator'> {
  return { faults, generator: faults === 'none' ? undefined : GENERATOR_VERSION };
}

/** Whether this version of ringsim would generate different faults for the seeds of a search. */
export function hasOtherGenerator({ faults, generator }: Search): boolean {
  return faults !== 'none' && generator !== GENERATOR_VERSION;
}

export function countOf({ first, last }: SeedRange): number {
  return last - first + 1;
}

/** The combined results of several shards, and the seeds that none of them ran. */
export interface MergedSearch {
  readonly search: Search;
  readonly found: SearchResults;
  readonly missing: readonly SeedRange[];
}

/**
 * Merges shards, given in any order.
 * @param parts at least one shard, by file name
 * @throws InputError if the shards overlap, ran different code or belong to different searches
 */
export function mergeShards(parts: ReadonlyMap<string, SavedSearch>): MergedSearch {
  const sorted = [...parts].sort(([, a], [, b]) => a.part.first - b.part.first);
  const [[firstFile, { search }]] = sorted as [[string, SavedSearch]];
  // Shards of earlier releases have no digest.
  const digested = sorted.find(([, part]) => part.search.codeDigest !== undefined);
  const accumulator = new ResultAccumulator();
  const missing: SeedRange[] = [];
  let next = search.seeds.first;
  const skipTo = (seed: number) => {
    if (seed > next) missing.push({ first: next, last: seed - 1 });
    next = seed;
  };
  for (const [file, { search: other, part, found }] of sorted) {
    if (identityOf(other) !== identityOf(search)) {
      throw new InputError(file, `belongs to a different search than ${firstFile}`);
    }
    if (other.codeDigest !== undefined && other.codeDigest !== digested![1].search.codeDigest) {
      throw new InputError(
        file,
        `ran a different plug-in or program than ${digested![0]}; rerun the shards with the same code`,
      );
    }
    if (part.first < next)
      throw new InputError(file, 'its seeds overlap with another file; list each shard once');
    skipTo(part.first);
    accumulator.addAll(found);
    next += found.runs;
    skipTo(part.last + 1);
  }
  skipTo(search.seeds.last + 1);
  return { search, found: accumulator.results(), missing };
}

/**
 * Returns a string that is equal for all shards of one search. It omits file paths, which may
 * differ between machines, and the code digest, which has its own error.
 */
function identityOf({ file: _, codeDigest: __, protocol, store, ...search }: Search): string {
  return canonicalJson({ ...search, plugins: [protocol !== undefined, store !== undefined] });
}
