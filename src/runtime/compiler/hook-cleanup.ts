/**
 * Sets `onlyCleansUp` on a test file's after-hook, once the rest of the hook can reach no assertion.
 * A name stands for every value that the user's code gives it in any scope, and a call that cannot
 * be resolved counts as an assertion. So do `throw` and a failure passed to `done` or `reject`. A hook
 * that is passed by name is judged as a whole. A hook without the mark must run to its end.
 */

import type { AnyNode } from 'acorn';
import type { Editor } from './editor';
import { namingOf } from './function-names';
import { childrenOf } from './module-variables';

const HOOK = /^\.?(afterEach|afterAll|onTestFinished)\d*$/;
/** Packages are not analyzed, so only a name shows that one of their functions asserts. */
const LIBRARY = /^\.?(expect|assert|should)\d*$/;
const ASSERTS =
  /^\.done$|^\.?(expect|assert|check|verify|validate|always|sometimes|increasing|exclusively)(?![a-z])/;
const IMPORTS_ASSERT = /(from |require\()"(node:)?assert(\/strict)?"[\w.);]*$/;
const ALIAS = / = ([\w.]+)$/;
/** These return a function that runs no code but their operands. */
const WRAPPER = /^(require_|__)|^\.?(promisify|bind|fn)\d*$/;
/** These parameters come from the test runner or a promise. */
const SETTLES = /^\.?(done|resolve|reject)\d*$/;

/** An expression, another name, or undefined if the value is unknown. */
type Value = AnyNode | string | undefined;

const nodesIn = (node: AnyNode): AnyNode[] => [node, ...childrenOf(node).flatMap(nodesIn)];

/** The name of a property starts with a dot. A computed name is empty. */
function nameOf(node: AnyNode): string {
  if (node.type === 'SequenceExpression') return nameOf(node.expressions.at(-1)!);
  if (!('computed' in node)) return 'name' in node ? node.name : '';
  const key = 'key' in node ? node.key : node.property;
  return key.type === 'Literal' ? `.${String(key.value)}` : node.computed ? '' : `.${nameOf(key)}`;
}

export class HookCleanup {
  private readonly values = new Map<string, Value[]>();
  private readonly assertModules = new Set<string>();
  private readonly hooks = new Set<AnyNode | undefined>();
  /** In each hook, the statement after the last one that may assert. */
  private readonly starts = new Set<AnyNode | undefined>();

  /** @param statements the top-level statements of the user's files */
  constructor(
    private readonly editor: Editor,
    statements: readonly AnyNode[],
  ) {
    const nodes = statements.flatMap(nodesIn);
    for (const node of nodes) this.collect(node);
    for (const call of nodes.filter((node) => 'callee' in node)) {
      if (HOOK.test(nameOf(call.callee))) this.hooks.add(call.arguments[0]);
      for (const { params } of this.functionsOf(call.callee))
        for (const [i, param] of params.entries()) this.bind(param, call.arguments[i]);
    }
  }

  /** Makes the edits that precede a node, and returns those that follow it. */
  rewrite(node: AnyNode): (() => void) | undefined {
    if (this.starts.has(node)) this.editor.insert(node.start, '$hook.onlyCleansUp = true;');
    if (!this.hooks.has(node)) return undefined;
    if (!this.mayAssert(node, true))
      return this.editor.wrap(node.start, node.end, 'Object.assign(', ', { onlyCleansUp: true })');
    if (!('params' in node) || node.body.type !== 'BlockStatement') return undefined;
    const { body } = node.body;
    this.starts.add(body[body.findLastIndex((each) => this.mayAssert(each, false)) + 1]);
    return this.editor.wrap(node.start, node.end, '(($hook) => $hook = ', ')()');
  }

  private collect(node: AnyNode): void {
    const isImport = node.type === 'ImportDeclaration' || node.type === 'VariableDeclarator';
    const [, aliased = ''] = (isImport ? ALIAS.exec(this.textOf(node)) : null) ?? [];
    if (
      isImport &&
      (IMPORTS_ASSERT.test(this.textOf(node)) ||
        aliased.split('.').some((name) => this.isLibrary(name)))
    )
      for (const each of nodesIn('id' in node ? node.id : node))
        if (each.type === 'Identifier') this.assertModules.add(each.name);
    if ('params' in node)
      for (const each of node.params) if (!SETTLES.test(nameOf(each))) this.bind(each, undefined);
    if (node.type === 'VariableDeclarator') this.bind(node.id, node.init ?? '');
    else if (node.type === 'ForOfStatement') this.bind(node.left, undefined);
    else if (node.type === 'AssignmentExpression') this.bind(node.left, node.right);
    else if ('id' in node && node.id) this.bind(node.id, node);
    else if ('key' in node && node.value) this.bind(node, node.value);
  }

  private bind(target: AnyNode, value: Value): void {
    const name = nameOf(target);
    const given = typeof value === 'object' ? (namingOf(value)?.target ?? value) : value;
    if (name !== '') this.values.set(name, [...(this.values.get(name) ?? []), given]);
    else if (target.type === 'ObjectPattern')
      for (const each of target.properties)
        this.bind('value' in each ? each.value : each, nameOf(each) || undefined);
    else for (const each of childrenOf(target)) this.bind(each, undefined);
  }

  /** Whether evaluating a value, passing it on or, if `isCalled`, calling it may assert. */
  private mayAssert(value: Value, isCalled: boolean, seen = new Set<string>()): boolean {
    const reaches = (next: Value, calls = false) => this.mayAssert(next, calls, seen);
    if (value === undefined) return isCalled;
    if (typeof value === 'string') {
      if (this.isLibrary(value) || (isCalled && ASSERTS.test(value))) return true;
      const key = isCalled ? `${value}()` : value;
      if (seen.has(key)) return false;
      seen.add(key);
      return (this.values.get(value) ?? []).some((each) => reaches(each, isCalled));
    }
    const name = nameOf(value);
    if (value.type === 'ThrowStatement') return true;
    if (value.type === 'Identifier') return reaches(name, isCalled);
    if (value.type === 'MemberExpression' && name !== '') {
      if (reaches(name, isCalled)) return true;
      if (isCalled && /^\.(call|apply|bind|default)$/.test(name))
        return reaches(value.object, true);
      // Using one member of an object does not run its other methods.
      const parts = nodesIn(value.object);
      if (parts.some((each) => 'callee' in each)) return reaches(value.object);
      return parts.some((each) => this.isLibrary(nameOf(each)));
    }
    if ('callee' in value) {
      const { callee, arguments: args } = value;
      if (isCalled && !WRAPPER.test(nameOf(callee))) return true;
      if (IMPORTS_ASSERT.test(this.textOf(value))) return true;
      const mayFail = /^\.?(done|reject)\d*$/.test(nameOf(callee));
      if (mayFail && args.length > 0 && !this.isParameter(args[0]!)) return true;
      // The test runner judges the assertions about its own environment.
      const isJudged =
        /^process\.env\.\w+$/.test(this.textOf(args[0] ?? callee)) &&
        nodesIn(callee).some((each) => this.isLibrary(nameOf(each))) &&
        !nodesIn(callee).some((each) => 'callee' in each);
      return (!isJudged && reaches(callee, true)) || args.some((each) => reaches(each));
    }
    const isAlias = value.type === 'SequenceExpression';
    if (isCalled && !isAlias && !/Function|Class|^Literal/.test(value.type)) return true;
    return childrenOf(value).some((each) => reaches(each, isCalled && isAlias));
  }

  private functionsOf(callee: AnyNode) {
    const values = this.values.get(nameOf(callee)) ?? [];
    return values.filter((each) => typeof each === 'object' && 'params' in each);
  }

  /** `reject(error)` in a callback only passes on the error of the cleanup. */
  private isParameter(node: AnyNode): boolean {
    return this.values.get(nameOf(node))?.every((each) => each === undefined) === true;
  }

  private isLibrary(name: string): boolean {
    return LIBRARY.test(name) || this.assertModules.has(name);
  }

  private textOf({ start, end }: AnyNode): string {
    return this.editor.code.slice(start, end);
  }
}
