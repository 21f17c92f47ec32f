/** A user's compiled program, and the positions in its source. */

import type { Additions } from './optional-apis';

/** A position in one of the user's own files. Positions in libraries are never reported. */
export interface SourceSite {
  /** Path relative to the base directory of the compilation, with forward slashes. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** The calls that led here, innermost first. */
  readonly callers?: readonly SourceSite[];
}

/** A longer path loses its outermost callers. */
export const CALLERS_MAX = 64;
/** A site always keeps this many callers. Stack traces and saved scenarios depend on the number. */
export const NEAR_CALLERS = 2;

/** Returns a site and its callers, innermost first. */
export function pathOf(site: SourceSite | undefined, callersMax?: number): SourceSite[] {
  return site === undefined ? [] : [site, ...(site.callers ?? []).slice(0, callersMax)];
}

/** Formats a site as `file:line`, or as an empty string if it is unknown. */
export function formatSite(site: SourceSite | undefined): string {
  return site === undefined ? '' : `${site.file}:${site.line}`;
}

/** One outcome of a decision in the user's own files. The position is that of the decision. */
export interface Branch extends SourceSite {
  /** Starts at 1. */
  readonly column: number;
  /** `default` is a default value, or the right side of an assignment such as `??=`. */
  readonly kind: 'if' | '?:' | '&&' | '||' | '??' | 'case' | 'catch' | 'default' | 'function';
  /** False if the condition was false, or if the right operand was skipped. */
  readonly isTaken: boolean;
  /** The first line of the code that it leads to, if there is any. */
  readonly targetLine?: number;
  /** Where the condition starts, if a logical operator has its right operand on a later line. */
  readonly testLine?: number;
}

/** Identifies a branch in every program that includes its file. */
export function branchKey({ file, line, column, kind, isTaken }: Branch): string {
  return `${file}:${line}:${column} ${kind} ${String(isTaken)}`;
}

/** The path of the file that takes the place of each module. */
export type Replacements = Readonly<Record<string, string>>;

export function replaceAdvice(module: string, isPlugin: boolean): string {
  const how = isPlugin
    ? `add \`// @ringsim-replace ${module} ./FILE\` to the plug-in`
    : 'list it under `replace` in the app';
  return `To use a file of your own instead of ${module}, ${how}.`;
}

/** Wall clocks start at this Unix time (2026-01-01) for apps, and for `Date` in plug-ins. */
export const APPS_EPOCH_MS = 1_767_225_600_000;

/** The directory that a program appears to run in. */
export const WORKING_DIRECTORY = '/app';

export function mapReplacements(
  replace: Replacements,
  map: (path: string) => string,
): Replacements {
  return Object.fromEntries(Object.entries(replace).map(([name, path]) => [name, map(path)]));
}

/** The transports that a plug-in's code may use, each of which needs a kind of message. */
export interface Transports {
  readonly importsDgram?: boolean;
  readonly importsTcp?: boolean;
}

/** Lets the boots of a plug-in reuse its libraries. See `src/plugins/async/libraries.ts`. */
export interface LibraryCache {
  isEnabled: boolean;
  /** The instance of each node. */
  readonly instances: Map<number, unknown>;
  /** The boots add the size of the library code that they evaluate, or whose state they compare. */
  bytes: number;
  /** They also add the calls of library functions, and the jobs of promises and `nextTick`. */
  calls: number;
  jobs: number;
}

/** Gives the file, the line and the function of each position in `CompiledProgram.code`. */
export interface StackMap {
  /** Those of a source map, whose sources are `files` and whose names are those of functions. */
  readonly mappings: string;
  /** Relative to `WORKING_DIRECTORY`. Empty for the files that stacks omit. */
  readonly files: readonly string[];
  readonly names: readonly string[];
  /** The function of each site that has an `await`. */
  readonly awaiters: Readonly<Record<number, { readonly file: string; readonly name: string }>>;
}

/** A program with its dependencies. It is plain data, so it can be sent to a worker or a page. */
export interface CompiledProgram {
  /** Path of the entry file, in the form of `SourceSite.file`. */
  readonly file: string;
  /** The app's `cwd`, in the same form. */
  readonly cwd?: string;
  /** SHA-256 of the contents of the bundled files, in hexadecimal. It ignores their location. */
  readonly digest: string;
  /** The bundled program, which reports its position as an index into `sites`. */
  readonly code: string;
  /** Whether the entry file is an ES module. */
  readonly isModule: boolean;
  /** The paths have the form of `SourceSite.file`. */
  readonly replace: Replacements;
  readonly sites: readonly SourceSite[];
  /** The indexes of the sites that report when they run. The head of a function does not. */
  readonly probedSites: readonly number[];
  readonly branches: readonly Branch[];
  readonly stackMap: StackMap;
  /** The text of each file that has a site, for the viewer. */
  readonly sources: Readonly<Record<string, string>>;
  /** The calls of `ringsim/check` that some run should reach, and the `test.simulate` around each. */
  readonly assertions: readonly { readonly site: SourceSite; readonly test: string | undefined }[];
  /** The bundle of `src/runtime/process`, which every boot evaluates before the program. */
  readonly runtime: string;
  readonly additions: Additions;
  readonly project: ProjectFiles;
  /** Present if the program is the module of an async plug-in. Its sites have absolute paths. */
  readonly plugin?: Transports & {
    /** The size of the files that are not libraries. */
    readonly sourceBytes: number;
    readonly libraryBytes: number;
    /** What the program may do with `fs`, to judge by its text. */
    readonly fileUse: 'none' | 'reads' | 'writes';
  };
}

/**
 * The real files that are on a program's disk from the start, by their paths there. A file's content
 * is in Base64. That of a directory is its names, separated by NUL. A directory's name ends in `/`.
 * Two more kinds of key have a nonempty content if their subject exists: `DIRECTORY/.`, which says
 * that the program has listed the directory, and the bare name of a package.
 */
export interface ProjectFiles {
  /** The program's working directory on that disk. Default: `WORKING_DIRECTORY`. */
  readonly directory?: string | undefined;
  /** What has been read so far. */
  readonly known: Record<string, string>;
  /** Undefined in the viewer. */
  readonly read: ((path: string) => string) | undefined;
  /** Returns the text of one of `StackMap.files`, for a report. Undefined in the viewer. */
  readonly readPackage?: (file: string) => string | undefined;
  /** Returns the real files that the program was compiled from, the entry file first. */
  readonly sourceFiles?: () => readonly string[];
  /** Returns the real file of a key of `known`, or the real directories of a listing. */
  readonly realPaths?: (path: string) => string[];
}

/** Why a process ended. `site` is the last position that it reached in the user's files. */
export type ProcessEnd = { readonly site: SourceSite | undefined } & (
  | /** It called `process.exit`, or its event loop became empty. */
    { readonly kind: 'exit'; readonly code: number; readonly skipped?: readonly SourceSite[] }
    /** It had no handler for a signal. */
  | { readonly kind: 'signal'; readonly signal: string }
  /** An uncaught exception or an unhandled rejection, as in `TypeError: x is not a function`. */
  | { readonly kind: 'uncaught'; readonly message: string; readonly isAssertion?: true }
  /** It cannot be simulated, so the run must stop. The message has the cause and the fix. */
  | { readonly kind: 'unsupported'; readonly message: string }
);

/** Reports that a call has got its reply, or else why it never will. */
export type EndCall = (failure?: 'timed out' | 'was aborted' | 'failed') => unknown;

/** Has 1 at the index of each branch and site of a program that has run. */
export interface Hits {
  readonly branches: Uint8Array;
  /** If it is undefined, `branches` need be right only for `catch` blocks. */
  readonly sites: Uint8Array | undefined;
}

export const NOT_SIMULATED = 'ERR_NOT_SIMULATED';
