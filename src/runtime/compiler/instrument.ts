/**
 * Rewrites a bundled ES module as a function body that reports its position and counts its steps.
 * Stack traces could not do this: they are slow, differ between engines and end at each `await`.
 * The inserted calls are described in `Probes`.
 */

import type {
  AnyNode,
  BlockStatement,
  CallExpression,
  Function as FunctionNode,
  NewExpression,
  Program,
} from 'acorn';
import { changedObjects } from '../changed-objects';
import { rewriteAsync } from './async-syntax';
import { Branches } from './branches';
import { Closures } from './closures';
import { rewriteDifference, type UserSource } from './differences';
import type { Editor } from './editor';
import { ExternalImports } from './external-imports';
import { rewriteFeatureProbe } from './feature-probes';
import { FunctionNames, NAME_HELPER, namingOf } from './function-names';
import { assertionOfCallback, nextAssertion } from './next-assertion';
import { FunctionRanges } from './function-ranges';
import { HookCleanup } from './hook-cleanup';
import { awaits, childrenOf, isReference, ModuleScope } from './module-variables';
import { blockProbe, rewriteBlock } from './package-blocks';
import { rewriteNamespace } from './resolution';
import { SloppyModules } from './sloppy-modules';
import { isDisguise, parseBundle, rewriteScope } from './sloppy-syntax';
import { anchor } from './source-map';

/** Where a node of the bundle came from. */
export interface Origin {
  /** In the form of `SourceSite.file`. */
  readonly file: string;
  readonly isEntry: boolean;
  /** Empty for the user's files. */
  readonly packageName: string;
  /** Whether a plug-in's boots may reuse the file: it is in a package, or a package imports it. */
  readonly isLibrary: boolean;
  /** Whether it is JavaScript without `'use strict'`, or TypeScript that becomes CommonJS. */
  readonly dialect: 'sloppy' | 'commonjs' | undefined;
  /** Whether the file imports `ringsim/check`. */
  readonly hasChecks: boolean;
  /** Returns the index of the position in the program's sites. Libraries have no sites. */
  readonly site?: () => number;
  readonly source?: UserSource;
  /** For a package of an app, maps a position to the index of its file and its line: `3,120`. */
  readonly placeOf?: (line: number, column: number) => string | undefined;
}

type Locate = (line: number, column: number) => Origin | undefined;

/** What the bundler must replace `require.main` with. */
export const REQUIRE_MAIN = '$sim.require.main';

/** The variables that inserted code refers to, which the program must not declare. */
export const RESERVED_NAMES = `$at, $caller, $changing, $error, $frame, $global, $hook, $load, $loop, $main,
  $outer, $sim, $step, Buffer, Math, Object, Promise, Reflect, Symbol, TypeError`;

/** The functions of `ringsim/check`. The bundler numbers names that occur more than once. */
const ASSERTION = /^(always|sometimes|increasing|exclusively)\d*$/;

/** Built-in methods that depend on the locale. */
const CHECKED_METHOD = /^(localeCompare|toLocale(String|LowerCase|UpperCase))$/;

/** Matches a declaration that cannot be read before it runs. */
const LEXICAL = /^(export\s+(default\s+)?)?(const(?!\s+enum\b)|let|class)\b/;

const PLAIN_CALL = /^(\w+) = (\w+|Date\.now)\(\)$/;

/** The properties whose assignment changes no other, unlike `length` and `__proto__`. */
const SELF_CONTAINED = /^(?!length$|__\w+__$)./;

/**
 * The functions in which Redis clients create and encode a command. `$1` is the first parameter.
 * With other clients, a command has the site of the code that writes it.
 */
const CLIENT_PROBES = new Map<string, readonly [file: RegExp, probe: string]>([
  ['initPromise', [/\/(built|lib)\/command\.[jt]s$/i, 'commandCreated(this)']],
  ['toWritable', [/\/(built|lib)\/command\.[jt]s$/i, 'commandEncoded(this)']],
  ['sendCommand', [/\/io(redis|valkey)[^/]*\/built\/redis\.js$/i, 'commandSent(this, $1)']],
  ['push', [/\/client\/linked-list\.[jt]s$/, 'commandCreated($1?.args)']],
  ['unshift', [/\/client\/linked-list\.[jt]s$/, 'commandCreated($1?.args)']],
  ['encodeCommand', [/\/RESP\/encoder\.[jt]s$/, 'commandEncoded($1)']],
]);

/**
 * The globals that are used most become local variables, which are faster to read. Outside strict
 * mode, esbuild would rename the functions that are declared in a block. The directive has no other
 * effect, because it does not start the final script.
 */
const PROLOGUE = `'use strict'; const { at: $at, step: $step, changing: $changing, require } = $sim, $caller = -1, $frame = 0;
const { Promise, Buffer } = globalThis;`;

/**
 * Returns a script whose function `$main` runs the program, and which is async only if it must be,
 * with the anchors of `source-map.ts`. Also returns its branches, its functions, the sites of the
 * assertions that should be reached, and the size of the code that a boot may skip.
 * @param first statements that precede the user's own
 * @param table a statement that starts every boot, in the scope of the bundle
 */
export function instrument(
  bundle: string,
  locate: Locate,
  isPlugin: boolean,
  first: string,
  table: string,
  isTest: boolean,
) {
  const { code, program } = parseBundle(bundle);
  const libraries = libraryStatements(program, locate);
  const rewriter = new Rewriter(code, program, locate, isPlugin, new Set(libraries));
  if (isTest) rewriter.markHooks(program);
  rewriter.startWith(program, first);
  rewriter.visit(program);
  const { hasTopLevelAwait, assertions, branches, ranges } = rewriter;
  const { runs, moved } = rewriter.result();
  const imports = Array.from(
    rewriter.imports.statements.values(),
    (list) => `var ${list.join()};`,
  ).join('\n');
  const main = (head: string, body: string) =>
    `${hasTopLevelAwait ? 'async ' : ''}function $main() {'use strict';\n${head}\ntry {${table}${body}\n} catch ($error) { throw $sim.thrown($error) }\n}`;
  const libraryBytes = libraries.reduce((sum, { start, end }) => sum + end - start, 0);
  const probes = (runs.join('') + moved).matchAll(/\(\$frame \+ (\d+)/g);
  const probedSites = [...new Set(Array.from(probes, ([, site]) => Number(site)))];
  const facts = {
    bundle: code,
    probedSites,
    branches: branches.found,
    ranges,
    assertions,
    libraryBytes,
  };
  if (libraryBytes === 0)
    return { script: `${PROLOGUE}\n${main(imports, runs.join(''))}${moved}`, ...facts };
  // The user's code is nested in the scope of the libraries, so that it can run again without them.
  const own = runs.map((run, i) => (i % 2 === 0 ? '$load();' : run)).join('');
  const loads = runs.map((run, i) => (i % 2 === 0 ? run : '\nyield;')).join('');
  const generator = `function* ($load) {'use strict'; yield ${main('', own)};\n${imports}\n${loads}\n}`;
  const script = `${PROLOGUE}\nvar { Proxy } = $sim.libraries; function $main() { return $sim.libraries.run(${generator}) }${moved}`;
  return { script, ...facts };
}

/** Returns the top-level statements that later boots may skip, with the bundler's helpers. */
function libraryStatements({ body }: Program, locate: Locate): AnyNode[] {
  const origins = body.map(({ loc }) => locate(loc!.start.line, loc!.start.column));
  const helpers = origins.findIndex((origin) => origin !== undefined);
  const found = body.filter((_, i) => i < helpers || origins[i]?.isLibrary);
  return found.length > helpers && !found.some(awaits) ? found : [];
}

class Rewriter implements Editor {
  readonly imports = new ExternalImports(this);
  readonly branches = new Branches(this, (node) => this.sourceOf(node));
  readonly ranges = new FunctionRanges((node) => this.sourceOf(node));
  readonly assertions: { readonly site: number; readonly test: string | undefined }[] = [];
  /** The calls of `test.simulate` so far whose name is a literal. */
  private readonly tests: { readonly name: string; readonly end: number }[] = [];
  hasTopLevelAwait = false;
  private readonly functions: FunctionNode[] = [];
  /** In a plug-in, the scope of the bundle and that of the current CommonJS module. */
  private readonly scopes: ModuleScope[] = [];
  /** The function of each module that is evaluated on demand, and whether that is CommonJS. */
  private readonly moduleBodies = new Map<unknown, boolean>();
  private readonly sloppy: SloppyModules;
  private readonly names = new FunctionNames(this, (node) => this.sourceOf(node));
  private readonly closures = new Closures(this);
  private hooks: HookCleanup | undefined;
  private isInLibrary = false;
  private readonly changed = new Set<AnyNode>();
  /** Edits at the same position apply in this order, so they nest as the nodes do. */
  private readonly edits: { start: number; end: number; text: string; ends?: 'run' | 'part' }[] =
    [];

  constructor(
    readonly code: string,
    { body }: Program,
    private readonly locate: Locate,
    private readonly isPlugin: boolean,
    private readonly libraries: ReadonlySet<AnyNode>,
  ) {
    this.sloppy = new SloppyModules(this, new ModuleScope(0, body).declared.add(NAME_HELPER));
    for (const each of body) {
      if (each.type !== 'ImportDeclaration') continue;
      const { file = '', dialect } = this.originOf(each) ?? {};
      this.imports.add(each, file, dialect === 'commonjs');
    }
  }

  /**
   * Returns the runs of top-level code, which belong to libraries and to the user in turn, and the
   * text that was moved out of them.
   */
  result(): { runs: string[]; moved: string } {
    const runs: string[] = [];
    let text = '';
    let other = '';
    let position = 0;
    for (const edit of this.edits.sort((a, b) => a.start - b.start || a.end - b.end)) {
      text += this.copy(position, edit.start) + edit.text;
      position = edit.end;
      if (edit.ends === 'run') text = (runs.push(text), '');
      if (edit.ends === 'part') [text, other] = [other, text];
    }
    return { runs: [...runs, text + this.copy(position, this.code.length)], moved: other };
  }

  private copy(start: number, end: number): string {
    return anchor(Math.min(start, end), end) + this.code.slice(start, end);
  }

  markHooks({ body }: Program): void {
    this.hooks = new HookCleanup(this, body.filter(this.sourceOf));
  }

  /** Inserts statements before the first line of the user's code. */
  startWith({ body }: Program, statements: string): void {
    const first = body.find(this.sourceOf);
    if (first !== undefined) this.insert(first.start, statements);
  }

  visit(node: AnyNode, parent?: AnyNode): void {
    if (this.names.removed.has(node)) {
      this.replace(node, '');
      return;
    }
    if (parent?.type === 'Program') this.isInLibrary = this.libraries.has(node);
    const exposes = parent ? this.isInLibrary : this.libraries.size > 0;
    if (exposes) this.closures.enter(node, parent);
    if (exposes && node.type === 'Program') this.splitRuns(node.body);
    const editsBefore = this.edits.length;
    const isFunction = node.type.includes('Function');
    const leaveModule = this.moduleBodies.has(node) ? this.enterModule(node) : undefined;
    this.sloppy.rewrite(node, parent);
    this.imports.rewrite(node, parent);
    this.rewriteComputedLoad(node, parent);
    rewriteNamespace(this, node, this.originOf);
    if (parent !== undefined) this.markStatement(node, parent);
    for (const object of changedObjects(node)) this.changed.add(object);
    const isExecutor =
      parent?.type === 'NewExpression' &&
      parent.arguments[0] === node &&
      (isFunction || node.type === 'Identifier' || node.type === 'MemberExpression') &&
      'name' in parent.callee &&
      parent.callee.name === 'Promise';
    if (isExecutor) this.insert(node.start, '$sim.watchPromise(');
    const closers = rewriteAsync(this, node, parent, this.functions.at(-1));
    closers.unshift(...this.names.rewrite(node, parent));
    const isKept = namingOf(node) !== undefined || isDisguise(node, this.code);
    const close = isKept ? undefined : this.rewrite(node, parent);
    // The children of a node that was replaced are gone.
    const isReplaced = this.edits
      .slice(editsBefore)
      .some(({ end, start }) => start < end && end === node.end);
    if (isReplaced && !isExecutor) return;
    if (isFunction) this.functions.push(node as FunctionNode);
    const isModule =
      this.isPlugin &&
      (node.type === 'Program' ||
        (node.type === 'BlockStatement' && this.moduleBodies.has(parent)));
    if (isModule) this.scopes.push(new ModuleScope(node.start, node.body));
    for (const value of Object.values(node) as unknown[]) {
      if (Array.isArray(value)) for (const each of value) this.visitChild(each, node);
      else this.visitChild(value, node);
    }
    if (isModule) this.insert(parent ? node.end - 1 : node.end, this.scopes.pop()!.declaration());
    if (isFunction) this.functions.pop();
    if (exposes) this.closures.leave(node);
    close?.();
    for (const each of closers) each();
    if (isExecutor) this.insert(node.end, ')');
    leaveModule?.();
  }

  private enterModule(node: AnyNode): (() => void) | undefined {
    const module = node as AnyNode & FunctionNode;
    const { file, dialect, packageName } = this.originOf(node)!;
    if (this.moduleBodies.get(node) && dialect === 'sloppy')
      return this.sloppy.enter(module, packageName);
    // An ES module that is loaded late sees what has been patched until then.
    const imports = this.imports.statements.get(file);
    if (imports) this.insert(module.body.start + 1, `${imports.join()};`);
    return undefined;
  }

  private splitRuns(statements: readonly AnyNode[]): void {
    let isLibrary = true;
    for (const each of statements) {
      if (this.libraries.has(each) === isLibrary) continue;
      isLibrary = !isLibrary;
      this.edits.push({ start: each.start, end: each.start, text: '', ends: 'run' });
    }
  }

  scopesOf({ type, body }: Program | BlockStatement): AnyNode[][] {
    if (type !== 'Program') return [body];
    return [true, false].map((side) => body.filter((each) => this.libraries.has(each) === side));
  }

  private readonly placeOf = (node: AnyNode): string | undefined =>
    this.originOf(node)?.placeOf?.(node.loc!.start.line, node.loc!.start.column);

  private visitChild(value: unknown, parent: AnyNode): void {
    if (typeof value !== 'object' || value === null || !('type' in value)) return;
    const node = value as AnyNode;
    const leave = this.ranges.enter(node, parent);
    const closeCallback = this.markCallback(node, parent);
    const closeHook = this.hooks?.rewrite(node);
    const closeBranch =
      this.branches.rewrite(node, parent) ?? rewriteBlock(this, node, parent, this.placeOf);
    const close = rewriteFeatureProbe(this, node, parent, this.isInPackage);
    const closeNote = rewriteDifference(this, node, parent, this.functions.at(-1), this.sourceOf);
    const closeScope = rewriteScope(this, node, parent);
    this.visit(node, parent);
    closeScope?.();
    closeNote?.();
    close?.();
    closeBranch?.();
    closeHook?.();
    closeCallback?.();
    leave?.();
  }

  private markCallback(node: AnyNode, parent: AnyNode): (() => void) | undefined {
    const site = this.siteOfAssertion(assertionOfCallback(this.code, node, parent));
    if (site === undefined) return undefined;
    return this.wrap(node.start, node.end, `$sim.withAssertion(${site}, `, ')');
  }

  private collectAssertion(node: CallExpression | NewExpression, site: number): void {
    const [first] = node.arguments;
    if (first?.type === 'Literal' && this.code.endsWith('.simulate', node.callee.end))
      this.tests.push({ name: String(first.value), end: node.end });
    if (!isAssertion(node) || this.originOf(node)?.hasChecks !== true) return;
    this.assertions.push({ site, test: this.tests.find(({ end }) => end > node.end)?.name });
  }

  private siteOfAssertion(call: { readonly callee: AnyNode } | undefined): number | undefined {
    return call && this.siteOf('property' in call.callee ? call.callee.property : call.callee);
  }

  private markStatement(node: AnyNode, { type }: AnyNode): void {
    const isInList = type === 'Program' || type === 'BlockStatement' || type === 'SwitchCase';
    if (!isInList || !/Statement$|^(Variable|Class)Declaration$/.test(node.type)) return;
    const site = this.siteOf(node);
    if (site !== undefined) this.insert(node.start, `$at($frame + ${site});`);
  }

  /** Makes the edits that precede a node's children, and returns those that follow them. */
  private rewrite(node: AnyNode, parent: AnyNode | undefined): (() => void) | undefined {
    switch (node.type) {
      case 'CallExpression':
      case 'NewExpression': {
        if (node.callee.type === 'Identifier' && this.isModuleWrapper(node.callee.name, node)) {
          const { start, end } = node.arguments[0]!;
          const [body] = childrenOf(node.arguments[0]!).flatMap(childrenOf);
          this.moduleBodies.set(body, node.callee.name === '__commonJS');
          const { file, isEntry, packageName } = this.originOf(node)!;
          const module = JSON.stringify({ file, isEntry, isPackage: packageName !== '' });
          const lazy = this.isInLibrary ? '$sim.libraries.lazy(() => ' : '';
          const closeLazy = this.wrap(node.start, node.end, lazy, lazy && `, ${end - start})`);
          const close = this.wrap(start, end, '$sim.module(', `, ${module})`);
          return () => {
            close();
            closeLazy();
          };
        }
        if ('name' in node.callee && node.callee.name === '__glob')
          this.replace(node.callee, '$sim.glob');
        if (this.isTypeScriptImport(node))
          return this.wrap(node.start, node.end, '$sim.callable(', ')');
        if (this.isDirectEval(node)) {
          this.replace(node.callee, '(($code) => eval($code()))($sim.beginEval');
          return this.wrap(node.end, node.end, '', ')');
        }
        // The site is set after the arguments are evaluated, because they may contain calls.
        const { callee } = node;
        const site = this.siteOf(callee.type === 'MemberExpression' ? callee.property : node);
        if (site === undefined || this.code[node.end - 1] !== ')') return undefined;
        this.collectAssertion(node, site);
        const last = node.arguments.at(-1);
        if (last === undefined)
          return this.wrap(node.end - 1, node.end - 1, '', `...$at($frame + ${site}, [])`);
        const { start, end } = last.type === 'SpreadElement' ? last.argument : last;
        return this.wrap(start, end, `$at($frame + ${site}, (`, '))');
      }
      case 'VariableDeclaration':
        // The bundler declares all top-level variables with `var`, which can be read too early.
        if (parent?.type !== 'Program' || node.kind !== 'var') return undefined;
        if (LEXICAL.test(this.sourceOf(node)?.rest ?? ''))
          this.replace({ start: node.start, end: node.start + 'var'.length }, 'let');
        return undefined;
      case 'VariableDeclarator': {
        // A library that reads the clock while it loads cannot be reused, so drop a needless read.
        const isTopLevel = this.functions.every((each) => this.moduleBodies.has(each));
        if (!this.isInLibrary || !isTopLevel) return undefined;
        const [, name, callee] = PLAIN_CALL.exec(this.code.slice(node.start, node.end)) ?? [];
        if (name && this.code.indexOf(name) === this.code.lastIndexOf(name))
          this.insert(node.init!.start, `${callee!} === globalThis.Date.now ? 0 : `);
        return undefined;
      }
      case 'ExpressionStatement': {
        // A branch without braces has no room for the statement that `markStatement` adds.
        const site = parent?.type === 'IfStatement' ? this.siteOf(node) : undefined;
        if (site !== undefined) this.insert(node.start, `$at($frame + ${site}), `);
        return undefined;
      }
      case 'CatchClause':
        if (node.param?.type === 'Identifier' && this.siteOf(node) !== undefined)
          this.insert(node.body.start + 1, `$sim.thrown(${node.param.name});`);
        return undefined;
      case 'AwaitExpression': {
        if (this.functions.length === 0) this.hasTopLevelAwait = true;
        const site = this.siteOf(node);
        if (site === undefined) return undefined;
        this.ranges.noteAwait(site);
        // The caller continues while this function waits, so it gets its site back.
        const caller = this.functions.length === 0 ? site : '$caller';
        const next = this.siteOfAssertion(nextAssertion(this.code, node, this.functions.at(-1)));
        const mark = next === undefined ? '' : `$sim.beforeAssertion(${next}, `;
        this.insert(node.start, `$at($frame + ${site}, `);
        return this.wrap(
          node.start + 'await'.length,
          node.end,
          ` ${mark}$sim.awaiting($frame + ${site}, ${caller}, `,
          mark === '' ? '))' : ')))',
        );
      }
      case 'ForOfStatement':
      case 'ForInStatement':
      case 'ForStatement':
      case 'WhileStatement':
      case 'DoWhileStatement': {
        if ('await' in node && node.await && this.functions.length === 0)
          this.hasTopLevelAwait = true;
        const site = this.siteOf(node);
        const owner = JSON.stringify(this.originOf(node)?.packageName ?? '');
        const step = site === undefined ? `$step(${owner})` : `$at($frame + ${site})`;
        return this.wrap(node.body.start, node.body.end, `{${step};`, '}');
      }
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression':
        return this.rewriteFunction(node, parent);
      case 'MemberExpression': {
        const { object, property } = node;
        const isAssigned = parent?.type === 'AssignmentExpression' && parent.left === node;
        if (isAssigned && node.computed && this.code.endsWith('.prototype', object.end)) {
          return this.wrap(object.start, object.end, '$sim.growing((', '))');
        }
        if (this.changed.has(object)) {
          const name = !node.computed && property.type === 'Identifier' ? property.name : '';
          const key = SELF_CONTAINED.test(name) ? `, "${name}"` : '';
          return this.wrap(object.start, object.end, '$changing((', `)${key})`);
        }
        if (property.type !== 'Identifier' || !CHECKED_METHOD.test(property.name)) return undefined;
        if (parent?.type !== 'CallExpression' || object.type === 'Super') return undefined;
        // Wrapping part of an optional chain would end the chain early.
        const isInChain = this.code.slice(object.start, object.end).includes('?.');
        if (isInChain && !node.optional)
          this.edits.push({ start: property.start - 1, end: property.start, text: '?.' });
        return this.wrap(object.start, object.end, '$sim.checkMethod((', `), "${property.name}")`);
      }
      default:
        this.rewriteModuleSyntax(node);
        return undefined;
    }
  }

  private rewriteFunction(node: AnyNode & FunctionNode, parent: AnyNode | undefined) {
    const { body, params } = node;
    // Nothing calls the entry file, even if the bundler has made it a function.
    if (this.moduleBodies.has(node) && this.originOf(node)?.isEntry) return undefined;
    const site = this.siteOf(body);
    if (site !== undefined) {
      // A library that calls the user back continues to work for its original caller.
      const uses = this.moduleBodies.has(node) ? [] : this.scopes.map((scope) => scope.probe(body));
      const enter = `${uses.join('')}const $caller = $sim.enter(), $frame = $sim.frameOf($caller); try {`;
      const leave =
        '} catch ($error) { throw $sim.thrown($error) } finally { $sim.leave($caller) }';
      if (body.type === 'BlockStatement')
        return this.wrap(
          body.start + 1,
          body.end - 1,
          enter + this.hoistRedeclared(body, params),
          leave,
        );
      const start = this.code.lastIndexOf('=>', body.start) + '=>'.length;
      return this.wrap(start, node.end, `{${enter} $at($frame + ${site}); return (`, `) ${leave}}`);
    }
    const name = parent?.type === 'MethodDefinition' ? parent.key : node.id;
    const [file, probe] = CLIENT_PROBES.get(name?.type === 'Identifier' ? name.name : '') ?? [];
    if (probe !== undefined && file!.test(this.originOf(body)?.file ?? '')) {
      const first = params[0]?.type === 'Identifier' ? params[0].name : 'undefined';
      this.insert(body.start + 1, `$sim.${probe.replace('$1', first)};`);
    }
    const { packageName = '' } = this.originOf(body) ?? {};
    if (packageName === '') return undefined;
    const count = this.isInLibrary ? ', $sim.latest.calls++' : '';
    const note = `$sim.latest.package = ${JSON.stringify(packageName)}${count}`;
    if (body.type !== 'BlockStatement') return this.wrap(body.start, body.end, `(${note}, `, ')');
    this.insert(body.start + 1, `${note};${blockProbe(this.placeOf(body), 'entry')}`);
    return undefined;
  }

  /** Unlike a function's body, a `try` block cannot declare the name of a function twice. */
  private hoistRedeclared(
    { body, start, end }: BlockStatement,
    params: readonly AnyNode[],
  ): string {
    const ids = body.flatMap((each) => (each.type === 'FunctionDeclaration' ? each.id : []));
    let hoisted = '';
    for (const id of ids) {
      const isRepeated = [...ids, ...params].some(
        (other) => other !== id && 'name' in other && other.name === id.name,
      );
      if (!isRepeated && !this.code.slice(start, end).includes(`var ${id.name}`)) continue;
      this.insert(id.end, `$${id.start}`);
      hoisted += `var ${id.name} = $sim.named(${id.name}$${id.start}, "${id.name}");`;
    }
    return hoisted;
  }

  /** The bundler may rename the variables of an ES module, so `eval` could not find them. */
  private isDirectEval(call: CallExpression | NewExpression): boolean {
    const [outermost] = this.functions;
    const isInCommonJs = this.moduleBodies.has(outermost) && outermost!.params.length > 0;
    return (
      isInCommonJs && this.code.startsWith('eval(', call.start) && call.callee.type === 'Identifier'
    );
  }

  /** Recognizes an import of CommonJS. A second argument would ask for the rules of Node.js. */
  private isTypeScriptImport(call: CallExpression | NewExpression): boolean {
    const isImport = this.code.startsWith('__toESM(', call.start) && 'name' in call.callee;
    return (
      isImport && call.arguments.length === 1 && /\.c?tsx?$/.test(this.originOf(call)?.file ?? '')
    );
  }

  /** Recognizes the calls with which the bundler defines a module that is evaluated on demand. */
  private isModuleWrapper(callee: string, call: CallExpression | NewExpression): boolean {
    const hasBody = call.arguments[0]?.type === 'ObjectExpression';
    return this.functions.length === 0 && hasBody && /^__(commonJS|esm)$/.test(callee);
  }

  /** A computed name may be relative to the file, even if another file calls its `require`. */
  private rewriteComputedLoad(node: AnyNode, parent: AnyNode | undefined): void {
    if (node.type !== 'Identifier' || node.name !== '__require') return;
    const file = this.originOf(node)?.file;
    if (file === undefined || !isReference(node, parent)) return;
    // Its members, a literal name and an assignment to it do not depend on the file.
    if (/^(\.|\("[^"]*"\)| [|&?]*= )/.test(this.code.slice(node.end))) return;
    this.replace(node, `($sim.requireFrom(${JSON.stringify(file)}))`);
  }

  private rewriteModuleSyntax(node: AnyNode): void {
    if (node.type === 'ImportDeclaration') {
      this.replace(node, '');
    } else if (node.type === 'ImportExpression') {
      const file = JSON.stringify(this.originOf(node)?.file ?? '');
      const text = `((name) => Promise.resolve(name).then((found) => $sim.import(found, ${file})))`;
      this.edits.push({ start: node.start, end: node.start + 'import'.length, text });
    } else if (node.type === 'MetaProperty' && node.meta.name === 'import') {
      const { file = '', isEntry = false } = this.originOf(node) ?? {};
      this.replace(node, `$sim.importMeta(${JSON.stringify(file)}, ${String(isEntry)})`);
    } else if (node.type === 'BinaryExpression' && /^[!=]==?$/.test(node.operator)) {
      // `require.main === module`, which TypeScript may have beside `import`.
      const names = [node.left, node.right].map(({ start, end }) => this.code.slice(start, end));
      if (!names.includes(REQUIRE_MAIN) || !names.some((name) => /^module\d*$/.test(name))) return;
      this.replace(node, String(this.originOf(node)?.isEntry === node.operator.startsWith('=')));
    }
  }

  private readonly originOf = ({ loc }: AnyNode) => this.locate(loc!.start.line, loc!.start.column);

  private readonly isInPackage = (node: AnyNode) => Boolean(this.originOf(node)?.packageName);

  private readonly sourceOf = (node: AnyNode) => this.originOf(node)?.source;

  private siteOf(node: AnyNode): number | undefined {
    return this.originOf(node)?.site?.();
  }

  insert(position: number, text: string): { text: string } {
    const edit = { start: position, end: position, text };
    this.edits.push(edit);
    return edit;
  }

  moveOut(position: number): void {
    this.edits.push({ start: position, end: position, text: '', ends: 'part' });
  }

  replace({ start, end }: { start: number; end: number }, text: string): void {
    this.edits.push({ start, end, text });
  }

  /** Inserts the opening text, and returns a function that inserts the closing text. */
  wrap(start: number, end: number, open: string, close: string): () => void {
    this.insert(start, open);
    return () => {
      this.insert(end, close);
    };
  }
}

/** `always(false, name)` is left out, because it marks a line that must not be reached. */
function isAssertion({ callee, arguments: args }: CallExpression | NewExpression): boolean {
  // TypeScript compiles a call of an import to `(0, module.name)(...)`.
  const target = callee.type === 'SequenceExpression' ? callee.expressions.at(-1)! : callee;
  const name = target.type === 'MemberExpression' ? target.property : target;
  if (name.type !== 'Identifier' || !ASSERTION.test(name.name) || args.length !== 2) return false;
  return args[0]!.type !== 'Literal' || args[0].value !== false;
}
