/**
 * Carries the syntax that only sloppy mode has through esbuild, whose output is strict. `with` and
 * `delete name` get a disguise with a direct `eval`, because esbuild renames nothing that one can see.
 */

import type { AnyNode, Program } from 'acorn';
import type { Editor } from './editor';
import { childrenOf } from './module-variables';

const MARK = 'eval("$sim")';
const WITH = `while(${MARK})while(`;
const RESERVED = /^(await|implements|interface|let|package|private|protected|public|static|yield)$/;
/** The disguise of a variable that has a reserved name. */
const SUFFIX = '$ringsimReserved';

/** No line moves. The added `module` makes the bundler treat the file as CommonJS. */
export function disguised(source: string, program: Program): string {
  const characters = source.split('');
  const prepend = ({ start }: AnyNode, text: string) =>
    (characters[start] = text + characters[start]!);
  const append = ({ end }: AnyNode, text: string) =>
    (characters[end - 1] = characters[end - 1]! + text);
  const visit = (node: AnyNode) => {
    childrenOf(node).forEach(visit);
    if (node.type === 'Identifier' && RESERVED.test(node.name)) append(node, SUFFIX);
    else if (node.type === 'WithStatement')
      characters.fill('', node.start, node.start + 'with'.length)[node.start] =
        `while (${MARK}) while`;
    else if (
      node.type === 'UnaryExpression' &&
      node.operator === 'delete' &&
      node.argument.type === 'Identifier'
    ) {
      prepend(node.argument, `${MARK}[`);
      append(node.argument, ']');
    }
  };
  visit(program);
  return `${characters.join('')}\n;void module;`;
}

/** esbuild lets undeclared reserved names through, and repeated parameters, of which the last counts. */
export function parseBundle(code: string): { code: string; program: Program } {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- only programs need it
  const { parse } = require('acorn') as typeof import('acorn');
  const options = { ecmaVersion: 'latest', sourceType: 'module', locations: true } as const;
  try {
    return { code, program: parse(code, options) };
  } catch (error) {
    const { message, pos } = error as Error & { pos: number };
    const [, word] = /^The keyword '(\w+)' is reserved/.exec(message) ?? [];
    if (word)
      return parseBundle(code.slice(0, pos) + word + SUFFIX + code.slice(pos + word.length));
    if (!message.startsWith('Argument name clash')) throw error;
    const start = code.lastIndexOf('(', pos) + 1;
    const end = code.indexOf(')', pos);
    const names = code.slice(start, end).split(', ');
    const unique = names.map((name, i) => (names.includes(name, i + 1) ? `$unused${i}` : name));
    if (!unique.some((name, i) => name !== names[i])) throw error;
    return parseBundle(code.slice(0, start) + unique.join(', ') + code.slice(end));
  }
}

/** Whether a node of the bundle is the added part of a disguise, which must stay as it is. */
export function isDisguise(node: AnyNode, code: string): boolean {
  const call = 'test' in node ? node.test : node.type === 'MemberExpression' ? node.object : node;
  return call?.type === 'CallExpression' && code.slice(call.start, call.end) === MARK;
}

/** Makes a `with` check its object. Returns the edit that follows the children of `node`. */
export function rewriteScope(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
): (() => void) | undefined {
  if (node.type !== 'WhileStatement' || !isDisguise(parent, editor.code)) return undefined;
  return editor.wrap(node.test.start, node.test.end, '$sim.scope((', '))');
}

/**
 * A deleted global is declared again, or else an assignment would reach the simulator's globals.
 * Spaces keep the columns that the source map gives.
 */
export function undisguise(minified: string): string {
  return minified
    .replace(new RegExp(`\\${SUFFIX}("?)`, 'g'), `$1${' '.repeat(SUFFIX.length)}`)
    .replaceAll(WITH, 'with('.padStart(WITH.length))
    .replace(/delete eval\("\$sim"\)\[(.+?)\]/g, '(delete $1&&!$$sim.declareGlobals(["$1"]))');
}
