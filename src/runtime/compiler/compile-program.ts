/** Compiles a user's program, with its dependencies, so that it can run as a virtual process. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { TraceMap } from '@jridgewell/trace-mapping';
import type { Metafile } from 'esbuild';
import { OWN_DIRECTORY } from '../../common/bundle';
import {
  type CompiledProgram,
  mapReplacements,
  type Replacements,
  type SourceSite,
  WORKING_DIRECTORY,
} from '../process-types';
import { deactivateProbes } from '../dormant-probes';
import { NAMED_FILES, PACKAGE_MARKER, PROGRAM_URL } from '../realm';
import { SLOPPY_PROLOGUE } from '../sloppy-mode';
import { InputError } from '../../common/input-error';
import { isInspected } from './inspector';
import { type Built, compilerErrors, loadEsbuild } from './esbuild';
import { unreadable } from '../../common/system-error';
import { absentSources } from './absent-sources';
import { bundleProgram } from './bundle-program';
import { computedNames } from './computed-names';
import { breakOnStart, debuggerComments, RUNTIME_COMMENT } from './debugger';
import { cached, sha256 } from './disk-cache';
import { TYPESCRIPT } from './external-imports';
import { instrument, type Origin } from './instrument';
import { laterApis } from './later-apis';
import { accepted, COMPUTED_LOAD, namedIn } from './named-files';
import { bundledPaths, projectFiles } from './project-files';
import { PRELUDE, resolvedIn } from './resolution';
import { LOWERED, runtimeCode } from './runtime-bundles';
import { isSloppy } from './sloppy-modules';
import { undisguise } from './sloppy-syntax';
import { debuggerMappings, loadTraceMapping, removeAnchors, stackMappings } from './source-map';
import { compilesToCommonJs, nearest, withDecoratorMetadata } from './typescript';

/** Matches `fetch` unless it is a method, a key or a string. The bundler renames local ones. */
const GLOBAL_FETCH = /\b(globalThis|global|self)\.fetch\b|(?<![\w$.'"])fetch\b(?!:|\([^()]*\) \{)/;

/** Matches the directory of the installed package that a path is in. */
const PACKAGE = /^.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;

/** Matches a line of a comment that can name a type with `import()`. */
const DOC_COMMENT = /^\s*(\/\*)?\* /;

const REPLACEABLE = /^(?!ringsim([/:]|$))[@#]?\w[\w.:-]*(\/[\w.-]+)*$/;

/** Matches a call of `fs` that can create a file, but not the event named `open`. */
const CREATES_FILES =
  /\b(writeFile|appendFile|copyFile|mkdir|mkdtemp|createWriteStream|(?<!tty\d*\.)WriteStream|open(?!["']))(Sync)?\b/;

interface SourceMap {
  readonly sources: string[];
  readonly names: string[];
}

interface Compilation {
  readonly program: CompiledProgram;
  readonly inputs: readonly string[];
  readonly version: string;
}

const compilations = new Map<string, Compilation>();

/**
 * Compiles a JavaScript or TypeScript program without checking its types. The result is reused
 * until one of its files changes, or an import resolves to another file.
 * @param baseDirectory the directory that `path` and the reported source positions are relative to
 * @param replace the path of the file that replaces each module
 * @param isTest whether the file is a test file, of which the program runs one `test.simulate`
 * @param cwd the program's working directory, if it is not `baseDirectory`
 * @throws InputError if a file is missing or cannot be compiled
 */
export function compileProgram(
  path: string,
  baseDirectory: string,
  replace: Replacements = {},
  isPlugin = false,
  isTest = false,
  cwd?: string,
): CompiledProgram {
  const entry = findEntry(path, baseDirectory);
  const base = realpathSync(baseDirectory);
  const invalid = Object.keys(replace).find((name) => !REPLACEABLE.test(name));
  if (invalid !== undefined) {
    const problem =
      'is not a package or a built-in module that can be replaced, such as pino or http';
    throw new InputError('replace', `"${invalid}" ${problem}`);
  }
  const replacements = mapReplacements(replace, (file) => findEntry(file, baseDirectory));
  const directory = cwd === undefined ? undefined : findDirectory(cwd, base);
  const key = JSON.stringify([base, entry, replacements, isPlugin, isTest, directory]);
  let known = compilations.get(key);
  try {
    // Only the bundler knows what resolution depends on: links, `exports`, tsconfig.json and more.
    const bundle = (texts = {}) =>
      bundleProgram(entry, base, replacements, isPlugin, texts, isTest);
    const first = bundle();
    if (known?.version !== versionOf(first, known?.inputs ?? [])) {
      const whole = completed(first, bundle, entry, base, isPlugin, directory);
      const { built, inputs } = whole;
      if (!isPlugin && !isTest) rejectSimulator(built.metafile, base);
      const program = compile(whole, entry, base, replacements, isPlugin, isTest, directory);
      known = { program, inputs, version: versionOf(first, inputs) };
    }
  } catch (error) {
    throw compilerErrors(error, path, '');
  }
  compilations.set(key, known);
  const { known: contents, read } = known.program.project;
  for (const file in contents) contents[file] = read!(file);
  return known.program;
}

function findEntry(path: string, baseDirectory: string): string {
  let entry: string;
  try {
    entry = realpathSync(resolve(baseDirectory, path));
  } catch (error) {
    throw unreadable(path, error);
  }
  if (statSync(entry).isFile()) return entry;
  throw new InputError(path, 'is not a file; name a JavaScript or TypeScript file');
}

function findDirectory(cwd: string, base: string): string {
  const path = resolve(base, cwd);
  if (existsSync(path) && statSync(path).isDirectory()) return realpathSync(path);
  throw new InputError('cwd', `${cwd}: is not a directory; name one that exists`);
}

/** The bundle lacks comments and types, which reports quote and the digest covers. */
function versionOf({ outputFiles }: Built, inputs: readonly string[]): string {
  const stats = inputs.map((file) => statSync(file, { throwIfNoEntry: false }));
  return sha256(outputFiles[1]!.text + stats.map((stat) => [stat?.mtimeMs, stat?.size]).join());
}

function filesOf({ inputs }: Metafile): string[] {
  return Object.keys(inputs)
    .map((input) => resolve(input))
    .filter((file) => existsSync(file));
}

/** Adds what the bundler cannot find by itself: computed names, decorator metadata and sources. */
function completed(
  first: Built,
  bundle: (texts: object) => Built,
  entry: string,
  base: string,
  isPlugin: boolean,
  cwd = base,
) {
  const isUsers = (file: string) => packageOf(file, entry) === '' && !isOwn(file);
  const lines = first.outputFiles[1]!.text.split('\n');
  const loaders = bundledFiles(lines, first.metafile).flatMap((file, i) =>
    file && COMPUTED_LOAD.test(lines[i]!) && !DOC_COMMENT.test(lines[i]!) ? file : [],
  );
  const sources = loaders.length > 0 ? filesOf(first.metafile).filter(isUsers) : [];
  const named = new Set(
    sources.flatMap((file) =>
      file.endsWith('.json') ? [] : namedIn(file, cwd, loaders.some(isUsers)),
    ),
  );
  const { files, names } = computedNames(first.metafile, [...new Set(loaders)], isUsers);
  const loadable = commonJsModules(first);
  if (loaders.length > 0) for (const file of files) if (!loadable.has(file)) named.add(file);
  // This follows `virtualPath`.
  const show = (path: string) =>
    isAbsolute(path)
      ? `${WORKING_DIRECTORY}/${displayPath(base, path).replace(/^(\.\.\/)+/, '')}`
      : path;
  const prelude = (files: string[]) => {
    const table = files.map(
      (file) => `${JSON.stringify(show(file))}: () => require(${JSON.stringify(file)})`,
    );
    const text = `globalThis[Symbol.for('${NAMED_FILES}')] = { ${table.join()} }`;
    return files.length > 0 ? { [entry + PRELUDE]: text } : {};
  };
  let built = first;
  let tried = '';
  const canRun = (files: string[]) => {
    try {
      const { metafile } = (built = bundle(prelude(files)));
      tried = files.join();
      const misplaced = isPlugin ? ['ringsim/check', 'ringsim/client'] : ['ringsim'];
      return misplaced.every((name) => importersOf(name, metafile).length === 0);
    } catch {
      return false;
    }
  };
  const added = accepted(
    [...named].filter((file) => file !== entry && !file.endsWith(sep)),
    canRun,
  );
  const texts = prelude(added);
  if (added.join() !== tried) built = bundle(texts);
  const own = filesOf(built.metafile).filter(isUsers);
  const typed = own.filter((file) => TYPESCRIPT.test(file));
  const { embedded, unmapped, maps: mapFiles } = absentSources(own, base);
  const emitted = { ...unmapped, ...withDecoratorMetadata(typed, built.outputFiles[1]!.text) };
  if (Object.keys(emitted).length > 0) built = bundle({ ...texts, ...emitted });
  const settings = ['tsconfig.json', 'package.json'].flatMap((name) => nearest(name, entry) ?? []);
  const modules = Array.from(
    commonJsModules(built),
    ([file, load]) => `${JSON.stringify(show(file))}: ${load}`,
  );
  const shown = JSON.stringify(names.map((each) => each.map(show)));
  const table =
    loaders.length > 0
      ? `$sim.externals.table = () => ({ files: { ${modules.join()} }, names: ${shown} });`
      : '';
  const inputs = [...filesOf(built.metafile), ...named, ...settings];
  return { built, table, embedded, mapFiles, inputs };
}

/** Returns the name of the function that loads each CommonJS file of a bundle. */
function commonJsModules({ outputFiles }: Built): Map<string, string> {
  const found = outputFiles[1]!.text.matchAll(/^\/\/ (.+)\nvar (\S+) = __commonJS\(\{$/gm);
  return new Map(Array.from(found, ([, file, load]) => [resolve(file!), load!]));
}

function rejectSimulator(metafile: Metafile, base: string): void {
  const [misplaced] = importersOf('ringsim', metafile);
  if (misplaced === undefined) return;
  throw new InputError(
    displayPath(base, misplaced),
    'imports ringsim, the simulator; a program can import only ringsim/check and ringsim/client',
  );
}

function compile(
  { built: { outputFiles, metafile }, table, embedded, mapFiles }: ReturnType<typeof completed>,
  entry: string,
  base: string,
  replacements: Replacements,
  isPlugin: boolean,
  isTest: boolean,
  cwd: string | undefined,
): CompiledProgram {
  // Only an ES module can have a top-level await, and only a function's await can be lowered.
  // The program is therefore bundled first, and lowered once it is a function.
  const [mapText, bundle] = outputFiles.map(({ text }) => text) as [string, string];
  const map = JSON.parse(mapText) as SourceMap;
  const checking = importersOf('ringsim/check', metafile);
  if (isPlugin && [...checking, ...importersOf('ringsim/client', metafile)].length > 0)
    throw new InputError(entry, 'ringsim/check and ringsim/client are for apps, not for plug-ins');
  const lines = bundle.split('\n');
  const owners = bundledFiles(lines, metafile);
  const marker = (name: string) =>
    `$sim.loading.isPackage = ${String(name !== '')};${PACKAGE_MARKER}${name}\n`;
  const marked = lines.map((line, i) =>
    owners[i] === owners[i - 1] ? `${line}\n` : marker(packageOf(owners[i]!, entry)),
  );
  const libraries = isPlugin ? librariesIn(metafile, entry) : [];
  const files = filesOf(metafile);
  const dialects: Bundle['dialects'] = {};
  for (const file of files.filter((each) => !isOwn(each)))
    dialects[file] = compilesToCommonJs(file)
      ? 'commonjs'
      : isSloppy(file, readFileSync(file, 'utf8'))
        ? 'sloppy'
        : undefined;
  // Test runners give every file the variables of CommonJS, and `tsc` may do so.
  const modules = Object.entries(metafile.inputs).flatMap(([file, { format }]) =>
    format === 'esm' && !isTest && !compilesToCommonJs(resolve(file)) ? resolve(file) : [],
  );
  const debugging = isInspected() ? { first: breakOnStart() } : undefined;
  const sources = userSources(map, embedded, entry, base, isPlugin);
  const { code, sites, probedSites, branches, assertions, libraryBytes, ...maps } = cached(lower, {
    text: marked.join('') + marker(''),
    table,
    sources,
    map,
    owners,
    entry,
    base,
    checking,
    libraries,
    dialects,
    modules,
    isPlugin,
    debugging,
    isTest,
    tools: toolsIn(metafile, entry),
  });
  const paths = map.sources.map((source) => resolve(base, decodeURIComponent(source)));
  const root = dirname(nearest('package.json', entry) ?? entry);
  const inStack = (path: string) => stackPath(path, root, entry);
  const awaiters = Object.entries(maps.awaiters).map(
    ([site, name]) => [site, { file: inStack(resolve(base, sites[+site]!.file)), name }] as const,
  );
  const comments =
    maps.forDebugger === undefined
      ? `//# sourceURL=${PROGRAM_URL}`
      : debuggerComments(code, { paths, names: map.names, mappings: maps.forDebugger }, isOwn);
  const imported = Object.values(metafile.outputs).flatMap(({ imports }) =>
    imports.map(({ path }) => path),
  );
  const importsDgram = imported.some((name) => /^(node:)?dgram$/.test(name));
  const importsTcp =
    imported.some((name) => /^(node:)?(net|http)$/.test(name)) || GLOBAL_FETCH.test(bundle);
  const missing = imported.filter((name) => !isBuiltin(name));
  const resolved = owners.flatMap((owner = entry, i) =>
    resolvedIn(lines[i]!, owner).map(([name, file]) => [
      displayPath(base, owner),
      name,
      displayPath(base, file),
    ]),
  );
  const externals = JSON.stringify({ missing, resolved });
  const digests = files.filter((file) => !isOwn(file)).map((file) => sha256(readFileSync(file)));
  const sourceBytes = files
    .filter((file) => libraryBytes === 0 || !libraries.includes(file))
    .reduce((sum, file) => sum + statSync(file).size, 0);
  const importsFs = imported.some((name) => /^(node:)?fs(\/promises)?$/.test(name));
  const fileUse = !importsFs ? 'none' : CREATES_FILES.test(code) ? 'writes' : 'reads';
  const project = projectFiles(base, [entry, ...files.filter((file) => !isOwn(file))], cwd);
  const cited = new Set(sites.map(({ file }) => file));
  const readPackage = (file: string) => {
    const path = paths.find((each) => inStack(each) === file);
    return path !== undefined && existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  };
  const sourceFiles = () => {
    const mapped = paths.filter((_, i) => sources[i] !== undefined);
    const all = [...bundledPaths(metafile.inputs), ...mapped, ...mapFiles];
    return [entry, ...all.filter((file) => !isOwn(file))];
  };
  return {
    file: displayPath(base, entry),
    ...(cwd !== undefined && { cwd: displayPath(base, cwd) || '.' }),
    digest: sha256(digests.join()),
    code: `${SLOPPY_PROLOGUE}Object.assign($sim.externals, ${externals});
${code}
var { __async, __await, __asyncGenerator, __yieldStar } = $sim.asyncHelpers;
return $main; ${comments}`,
    isModule: metafile.inputs[displayPath(process.cwd(), entry)]?.format === 'esm',
    replace: mapReplacements(replacements, (file) => displayPath(base, file)),
    sites,
    probedSites,
    branches,
    sources: Object.fromEntries(
      sources.flatMap((each) =>
        each && cited.has(each.file) ? [[each.file, each.lines.join('\n')]] : [],
      ),
    ),
    assertions: assertions.map(({ site, test }) => ({ site: sites[site]!, test })),
    stackMap: {
      ...maps.forStacks,
      files: paths.map(inStack),
      awaiters: Object.fromEntries(awaiters),
    },
    runtime: runtimeCode() + (debugging ? RUNTIME_COMMENT : ''),
    additions: laterApis(),
    project: { ...project, readPackage, sourceFiles },
    ...(isPlugin && {
      plugin: { importsDgram, importsTcp, sourceBytes, libraryBytes, fileUse },
    }),
  };
}

/** Everything that `lower` depends on. It must read no file, because its result is cached. */
interface Bundle {
  readonly text: string;
  readonly table: string;
  readonly map: SourceMap;
  readonly sources: ReturnType<typeof userSources>;
  readonly owners: readonly (string | undefined)[];
  readonly entry: string;
  readonly base: string;
  readonly checking: readonly string[];
  /** The files whose branches say nothing about a failure. */
  readonly tools: readonly string[];
  readonly libraries: readonly string[];
  readonly dialects: Record<string, Origin['dialect']>;
  readonly modules: readonly string[];
  readonly isPlugin: boolean;
  readonly isTest: boolean;
  readonly debugging: { readonly first: string } | undefined;
}

function lower(bundle: Bundle) {
  const sites: SourceSite[] = [];
  const { TraceMap } = loadTraceMapping();
  const bundling = new TraceMap(bundle.map as never);
  const { text, isPlugin, debugging } = bundle;
  const edited = instrument(
    text,
    locator(bundle, bundling, sites),
    isPlugin,
    debugging?.first ?? '',
    bundle.table,
    bundle.isTest,
  );
  const { probedSites, branches, ranges, assertions, libraryBytes } = edited;
  const { script, inBundle } = removeAnchors(edited.script);
  const { code, map } = loadEsbuild().transformSync(script, {
    supported: LOWERED,
    minifyWhitespace: true,
    legalComments: 'inline',
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'silent',
  });
  const lowering = new TraceMap(map);
  const steps = { script, inBundle, bundle: edited.bundle, bundling, lowering };
  return {
    code: deactivateProbes(undisguise(code)),
    sites,
    probedSites,
    branches,
    assertions,
    libraryBytes,
    forStacks: stackMappings(steps, ranges.starts),
    forDebugger: debugging && debuggerMappings(steps),
    awaiters: ranges.awaiters,
  };
}

function importersOf(module: string, { inputs }: Metafile): string[] {
  return Object.entries(inputs).flatMap(([file, { imports }]) =>
    imports.some(({ original }) => original === module) ? resolve(file) : [],
  );
}

/** Returns the packages' files that only ringsim's own modules lead to, such as those of `expect`. */
function toolsIn({ inputs }: Metafile, entry: string): string[] {
  const files = Object.keys(inputs).filter((file) => !isOwn(resolve(file)));
  const used = new Set(files.filter((file) => packageOf(resolve(file), entry) === ''));
  for (const file of used)
    for (const { path } of inputs[file]?.imports ?? []) if (!isOwn(resolve(path))) used.add(path);
  return files.flatMap((file) => (used.has(file) ? [] : resolve(file)));
}

/** Returns the files of packages, and those that they import, such as replacements. */
function librariesIn({ inputs }: Metafile, entry: string): string[] {
  const found = new Set(
    Object.keys(inputs).filter((file) => packageOf(resolve(file), entry) !== ''),
  );
  for (const file of found) for (const { path } of inputs[file]?.imports ?? []) found.add(path);
  const files = [...found].filter((file) => file in inputs).map((file) => resolve(file));
  return files.includes(entry) ? [] : files;
}

/** Returns the file that each line of a bundle came from. A comment precedes each file's code. */
function bundledFiles(lines: readonly string[], { inputs }: Metafile): (string | undefined)[] {
  let file: string | undefined;
  return lines.map((line) =>
    line.startsWith('// ') && Object.hasOwn(inputs, line.slice(3))
      ? (file = resolve(line.slice(3)))
      : file,
  );
}

/** Returns the name of the package that a file is in, or an empty string for the user's files. */
function packageOf(file: string, entry: string): string {
  const [directory, name = ''] = PACKAGE.exec(file) ?? [];
  // The entry file may itself be in a package, as ringsim's examples are.
  return directory === PACKAGE.exec(entry)?.[0] ? '' : name.replace(sep, '/');
}

/** Reads each file of a source map that is the user's own. */
function userSources(
  map: SourceMap,
  embedded: Record<string, string>,
  entry: string,
  base: string,
  isPlugin: boolean,
) {
  return map.sources.map((source) => {
    const path = resolve(base, decodeURIComponent(source));
    if (packageOf(path, entry) !== '' || isOwn(path)) return undefined;
    const lines = (existsSync(path) ? readFileSync(path, 'utf8') : embedded[path])?.split('\n');
    return lines && { file: isPlugin ? path : displayPath(base, path), lines };
  });
}

/** Returns a function that maps positions in the bundle to files, and adds sites on demand. */
function locator(bundle: Bundle, trace: TraceMap, sites: SourceSite[]) {
  const { owners, entry, base, checking, libraries, isPlugin } = bundle;
  const { traceSegment } = loadTraceMapping();
  const sources = bundle.sources.map((source) => source && { ...source, ids: [] as number[] });
  const origins: Record<string, Origin> = {};
  const modules = new Set(bundle.modules);
  const isProbed = (file: string) =>
    !isPlugin && !isOwn(file) && packageOf(file, entry) !== '' && !bundle.tools.includes(file);
  const placeOf = (line: number, column: number) => {
    const [, source, row = 0] = traceSegment(trace, line - 1, column) ?? [];
    return source === undefined ? undefined : `${source},${row + 1}`;
  };
  return (line: number, column: number): Origin | undefined => {
    const owner = owners[line - 1];
    if (owner === undefined) return undefined;
    const origin = (origins[owner] ??= {
      file: displayPath(base, owner),
      isEntry: owner === entry && !isPlugin,
      packageName: packageOf(owner, entry),
      isLibrary: libraries.includes(owner),
      dialect: bundle.dialects[owner],
      hasChecks: checking.includes(owner),
      ...(isProbed(owner) && { placeOf }),
    });
    const [, source = -1, row = 0, offset = 0] = traceSegment(trace, line - 1, column) ?? [];
    if (sources[source] === undefined) return origin;
    const { file, lines, ids } = sources[source];
    const site = () => (ids[row] ??= sites.push({ file, line: row + 1 }) - 1);
    const rest = lines[row]?.slice(offset) ?? '';
    const position = { file, line: row + 1, column: offset + 1 };
    return { ...origin, site, source: { ...position, rest, isModule: modules.has(owner) } };
  };
}

/**
 * Returns the name of a file in stack traces, or an empty string for ringsim's own. It depends on
 * neither the working directory nor the place where a package is installed.
 */
function stackPath(path: string, root: string, entry: string): string {
  if (isOwn(path) || path.endsWith('<stdin>') || path.endsWith(PRELUDE)) return '';
  const name = packageOf(path, entry);
  if (name === '') return displayPath(root, path).replace(/^(\.\.\/)+/, '');
  return `node_modules/${name}/${displayPath(PACKAGE.exec(path)![0], path)}`;
}

function isOwn(path: string): boolean {
  return path.startsWith(OWN_DIRECTORY + sep);
}

function displayPath(base: string, path: string): string {
  return relative(base, path).replaceAll(sep, '/');
}
