/**
 * Makes `error.stack` the same on every machine. It has only the frames of the program's files, with
 * the compiler's names of functions, and no columns, on which engines disagree.
 */

import { NEAR_CALLERS, type SourceSite, WORKING_DIRECTORY } from '../process-types';
import { PROGRAM_URL } from '../realm';
import { NativeTrace } from './advice';
import { program, realm } from './current-realm';
import { noteInOwnCode } from './differences';
import { callersOf, execution, isObject, originOf } from './execution';

/** The engine also counts the frames of the runtime, of which a call of an async function has several. */
export const ENGINE_FRAMES_MAX = 100;
const FRAMES_MAX = 10;

const PACKAGES = 'node_modules/';

/** What a program's own `Error.prepareStackTrace` gets in place of the engine's `CallSite`. */
class Frame {
  constructor(
    readonly site: SourceSite,
    readonly name: string,
    readonly isAwaiting: boolean,
  ) {}

  getFileName(): string {
    return `${WORKING_DIRECTORY}/${this.site.file}`;
  }

  getLineNumber(): number {
    return this.site.line;
  }

  getFunctionName(): string | null {
    return this.name === '' ? null : this.name;
  }

  isAsync(): boolean {
    return this.isAwaiting;
  }

  toString(): string {
    const position = `${this.getFileName()}:${this.site.line}:1`;
    const place = this.name === '' ? position : `${this.name} (${position})`;
    return this.isAwaiting ? `async ${place}` : place;
  }
}

const CONSTANT_ANSWERS = {
  getColumnNumber: 1,
  getTypeName: null,
  getMethodName: null,
  isToplevel: true,
  getThis: undefined,
  getFunction: undefined,
  getEvalOrigin: undefined,
  isEval: false,
  isNative: false,
  isConstructor: false,
  isPromiseAll: false,
};
for (const [method, answer] of Object.entries(CONSTANT_ANSWERS))
  Reflect.set(Frame.prototype, method, () => answer);

/** The innermost frame of each error whose stack has been read. */
const innermost = new WeakMap<object, SourceSite | undefined>();

function frameAt(frame: NodeJS.CallSite): Frame | undefined {
  if (frame.getScriptNameOrSourceURL()?.endsWith(PROGRAM_URL) !== true) return undefined;
  const { TraceMap, traceSegment } =
    require('@jridgewell/trace-mapping') as typeof import('@jridgewell/trace-mapping');
  const { files, names, mappings } = program.stackMap;
  if (!realm.stackMaps.has(program))
    realm.stackMaps.set(program, new TraceMap({ version: 3, sources: [], names: [], mappings }));
  const map = realm.stackMaps.get(program) as InstanceType<typeof TraceMap>;
  const [, source = -1, line = 0, , name = 0] =
    traceSegment(map, frame.getLineNumber()! - 1, frame.getColumnNumber()! - 1) ?? [];
  const file = files[source];
  return file ? new Frame({ file, line: line + 1 }, names[name]!, false) : undefined;
}

function framesOf(error: object, given: NodeJS.CallSite[]): readonly unknown[] {
  // A program's hook may call the one that it replaces, with frames of any kind.
  if (error instanceof NativeTrace || !('getPosition' in Object(given[0]))) return given;
  const frames: Frame[] = [];
  for (let i = 0; i < given.length && frames.length < FRAMES_MAX; i++) {
    const frame = frameAt(given[i]!);
    // The body of a lowered async function has had its frame already.
    if (frame && given[i - 1]?.getFunctionName() !== 'runAsync') frames.push(frame);
  }
  innermost.set(error, frames[0]?.site);
  return [...frames, ...awaitingFrames(error, frames)].slice(0, FRAMES_MAX);
}

/** The engine knows nothing of lowered functions that wait, but a site includes its callers. */
function awaitingFrames(error: object, frames: readonly Frame[]): Frame[] {
  const own = frames.filter(({ site }) => !site.file.startsWith(PACKAGES));
  // The engine formats a stack when it is first read, which may be far from where it was captured.
  const origin = originOf(error, -1);
  const path = callersOf(origin < 0 && own.length > 0 ? execution.site : origin);
  // A program may send a stack, so a longer one would change the runs of saved scenarios.
  const chain = path.slice(0, 1 + NEAR_CALLERS);
  if (own.some(({ site }, i) => site.line !== program.sites[chain[i] ?? -1]?.line)) return [];
  const found: Frame[] = [];
  for (const index of chain.slice(own.length)) {
    const awaiter = program.stackMap.awaiters[index];
    const site = program.sites[index]!;
    const callee = found.at(-1) ?? own.at(-1);
    if (awaiter === undefined || (callee !== undefined && !calls(site, callee))) break;
    found.push(new Frame({ file: awaiter.file, line: site.line }, awaiter.name, true));
  }
  return found;
}

/** The caller of a callback's site is the line that registered it, which does not wait for it. */
function calls({ file, line }: SourceSite, { name }: Frame): boolean {
  const text = program.sources[file]?.split('\n', line)[line - 1] ?? '';
  return name !== '' && text.includes(`${name.slice(name.lastIndexOf('.') + 1)}(`);
}

/** The value of `Error.prepareStackTrace` during a turn. */
export function formatStack(error: Error, frames: NodeJS.CallSite[]): string {
  return [Error.prototype.toString.call(error), ...framesOf(error, frames)].join('\n    at ');
}

/** Returns the line at which a package created an error, if one did. It needs an open turn. */
export function packageSiteOf(error: unknown): SourceSite | undefined {
  if (!isObject(error)) return undefined;
  Reflect.get(error, 'stack');
  const site = innermost.get(error);
  return site?.file.startsWith(PACKAGES) ? site : undefined;
}

type Hook = (error: Error, frames: never) => unknown;

/** The hooks that accept the engine's frames. */
const safeHooks = new WeakSet<Hook>([formatStack]);
let isIntercepting = false;

/** Keeps the engine's frames from any hook that the program installs in the rest of this turn. */
export function interceptStackHook(): void {
  if (isIntercepting) return;
  isIntercepting = true;
  let hook: Hook = formatStack;
  Reflect.defineProperty(Error, 'prepareStackTrace', {
    get: () => hook,
    set(given: Hook | undefined) {
      noteInOwnCode('sets Error.prepareStackTrace, which lasts only until the program waits');
      hook = typeof given === 'function' ? given : formatStack;
      if (safeHooks.has(hook)) return;
      hook = (error, frames) => given!(error, framesOf(error, frames) as never);
      safeHooks.add(hook);
    },
  });
}

export function releaseStackHook(): void {
  if (!isIntercepting) return;
  isIntercepting = false;
  const plain = { value: formatStack, writable: true, configurable: true };
  Reflect.defineProperty(Error, 'prepareStackTrace', plain);
}
