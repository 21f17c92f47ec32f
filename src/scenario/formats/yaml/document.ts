/** Parses YAML into a tree of lists, maps and leaves, recording the offset of each value. */

import {
  Composer,
  CST,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type ParsedNode,
  Parser,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { BracketTracker, pasteProblem, syntaxProblem } from './syntax';
import type { Leaf, Path, Problem, Tree } from '../../schema/core/tree';

export { isLeaf, type Path, type Problem, type Tree } from '../../schema/core/tree';

/**
 * Maximum nesting depth of lists and maps. The limit prevents stack overflows and stops circular
 * aliases.
 */
const DEPTH_MAX = 64;
/** Maximum number of YAML tokens in a file, which bounds parsing time. */
export const TOKENS_MAX = 250_000;
/** Maximum number of values after expanding YAML aliases, which can grow a file exponentially. */
export const VALUES_MAX = 125_000;
/**
 * Token types that do not count toward `TOKENS_MAX`. A `scalar` token is an empty marker that the
 * lexer emits before a scalar's text.
 */
const UNCOUNTED_TOKENS: readonly (string | null)[] = ['space', 'newline', 'comment', 'scalar'];
/** Maximum number of path segments shown in an alias error. */
const PATH_SEGMENTS_SHOWN = 8;

/** YAML's other spellings of an empty value. */
export const NULL = /^(~|null|Null|NULL)$/;

type Fields = Record<string, Tree>;

interface Offsets {
  readonly key: number | undefined;
  readonly value: number;
}

export class YamlDocument {
  /**
   * Errors found while parsing: invalid syntax, or a file that is too large or too deeply nested.
   */
  readonly problems: Problem[] = [];
  readonly tree: Tree;
  private readonly lines = new LineCounter();
  private readonly offsets = new Map<string, Offsets>();
  private readonly openings = new BracketTracker();
  private readonly anchors = new Map<string, ParsedNode>();
  private values = 0;
  private mergeDepth = 0;

  constructor(text: string) {
    // YAML allows a lone CR as a line break, but the parser does not. Offsets stay the same.
    const document = this.compose(text.replace(/\r(?!\n)/g, '\n'));
    this.tree = document === undefined ? undefined : this.walk(document.contents, []);
  }

  /**
   * Returns the offset in the text at which to report a problem. A missing value is reported at the
   * closest enclosing map or list.
   */
  offsetOfProblem({ path, offset, isOfKey = false }: Problem): number {
    return offset ?? this.offsetOf(path, isOfKey);
  }

  /** Formats an offset as `line:column`, both 1-based. */
  lineAndColumn(offset: number): string {
    const { line, col } = this.lines.linePos(offset);
    return `${line}:${col}`;
  }

  private offsetOf(path: Path, ofKey: boolean): number {
    const place = this.offsets.get(JSON.stringify(path));
    if (place === undefined) return path.length === 0 ? 0 : this.offsetOf(path.slice(0, -1), false);
    return (ofKey ? place.key : undefined) ?? place.value;
  }

  /**
   * Parses the text into a YAML document. On failure, adds the error to `problems` and returns
   * undefined.
   */
  private compose(text: string): Document.Parsed | undefined {
    const tokens = this.parse(text);
    if (tokens === undefined) return undefined;
    // The failsafe schema keeps all scalars as strings. The library's duplicate key check is
    // disabled, because the one in `walkMap` is faster.
    const composer = new Composer({ schema: 'failsafe', uniqueKeys: false, prettyErrors: false });
    const [document, another] = withoutStackTraces(() => [
      ...composer.compose(tokens, true, text.length),
    ]);
    if (document === undefined) return undefined;
    const errors = [...document.errors, ...document.warnings];
    if (errors.length > 0) {
      this.problems.push({ path: [], ...syntaxProblem(errors, this.openings.unclosed) });
    } else if (another !== undefined) {
      const [offset] = another.range;
      this.problems.push({ path: [], offset, text: 'a file may contain only one YAML document' });
    }
    return this.problems.length === 0 ? document : undefined;
  }

  /**
   * Tokenizes the text. Records an error and returns undefined if the text has too many tokens, is
   * nested too deeply or was damaged by pasting.
   */
  private parse(text: string) {
    const parser = new Parser(this.lines.addNewLine);
    const tokens = [];
    this.lines.addNewLine(0);
    let tokenCount = 0;
    let isUnquoted = false;
    for (const lexeme of new Lexer().lex(text)) {
      const pasted = isUnquoted ? pasteProblem(lexeme, parser.offset) : undefined;
      if (pasted !== undefined) {
        this.problems.push({ path: [], ...pasted });
        return undefined;
      }
      isUnquoted = lexeme === CST.SCALAR && parser.stack.at(-1)?.type !== 'block-scalar';
      this.openings.add(lexeme, parser.offset);
      tokens.push(...parser.next(lexeme));
      if (!UNCOUNTED_TOKENS.includes(CST.tokenType(lexeme))) tokenCount++;
      const isTooLarge = tokenCount > TOKENS_MAX;
      if (!isTooLarge && parser.stack.length <= DEPTH_MAX) continue;
      const problem = isTooLarge
        ? `too large: more than ${TOKENS_MAX} YAML tokens`
        : 'lists and maps are nested too deeply';
      this.problems.push({ path: [], offset: parser.offset, text: problem });
      return undefined;
    }
    this.openings.end();
    return [...tokens, ...parser.end()];
  }

  private walk(node: ParsedNode | null, path: Path): Tree {
    if (node === null) return undefined;
    if (isAlias(node)) {
      const target = this.anchors.get(node.source);
      if (target !== undefined && path.length <= DEPTH_MAX) return this.walk(target, path);
      const problem =
        target === undefined ? 'no such anchor' : 'alias is circular or nested too deeply';
      this.report(path.slice(0, PATH_SEGMENTS_SHOWN), node.range[0], problem);
      return undefined;
    }
    if (!this.count(node)) return undefined;
    const name = JSON.stringify(path);
    const own = this.offsets.get(name);
    this.offsets.set(name, { key: own?.key, value: node.range[0] });
    this.recordAnchor(node);
    if (isScalar(node)) return leafOf(node, path);
    if (isSeq(node)) return node.items.map((item, i) => this.walk(item, [...path, i]));
    return this.walkMap(node, path);
  }

  /** Counts a value. Returns false if the file has too many. */
  private count(node: ParsedNode): boolean {
    // Report only the first value over the limit.
    if (++this.values === VALUES_MAX + 1)
      this.report([], node.range[0], `too large: more than ${VALUES_MAX} values`);
    return this.values <= VALUES_MAX;
  }

  /**
   * Records a YAML anchor (`&name`), so that later aliases can resolve to it. It replaces an
   * earlier anchor of the same name.
   */
  private recordAnchor(node: ParsedNode): void {
    const { anchor, range } = node as ParsedNode & { readonly anchor?: string };
    if (anchor === undefined) return;
    const known = this.anchors.get(anchor);
    if (known === undefined || known.range[0] < range[0]) this.anchors.set(anchor, node);
  }

  /** @param isSet for a merged map, whether a key is overridden */
  private walkMap(node: YAMLMap.Parsed, path: Path, isSet?: (key: string) => boolean): Fields {
    // A null prototype makes `__proto__` an ordinary key.
    const fields = Object.create(null) as Fields;
    const own = new Set<string>();
    for (const { key, value } of node.items) {
      const offset = key.range[0];
      if (!isScalar(key)) {
        this.report(path, offset, 'a key must be a string');
        continue;
      }
      const name = textOf(key);
      const inside = [...path, name];
      if (own.has(name)) {
        this.report(inside, offset, 'duplicate key');
        continue;
      }
      own.add(name);
      if (isSet !== undefined && !this.count(key)) break;
      if (name === '<<' && key.type === 'PLAIN') {
        const isTaken = (each: string) => each in fields || isSet?.(each) === true;
        for (const source of isSeq(value) ? value.items : [value ?? key])
          Object.assign(fields, this.walkMerged(source, path, isTaken));
      } else if (isSet?.(name) !== true) {
        this.offsets.set(JSON.stringify(inside), { key: offset, value: offset });
        fields[name] = this.walk(value, inside);
      }
    }
    return fields;
  }

  /** Returns the fields that one map of a merge key (`<<`) adds. */
  private walkMerged(source: ParsedNode, path: Path, isSet: (key: string) => boolean): Fields {
    if (!this.count(source)) return {};
    const map = isAlias(source) ? this.anchors.get(source.source) : source;
    if (!isMap(map) || this.mergeDepth >= DEPTH_MAX) {
      const problem = isMap(map) ? 'is circular or nested too deeply' : 'needs a map or its alias';
      this.report(path.slice(0, PATH_SEGMENTS_SHOWN), source.range[0], `"<<" ${problem}`);
      return {};
    }
    this.recordAnchor(map);
    this.mergeDepth++;
    const fields = this.walkMap(map, path, isSet);
    this.mergeDepth--;
    return fields;
  }

  private report(path: Path, offset: number, text: string): void {
    this.problems.push({ path, offset, text });
  }
}

/**
 * Calls `work` with stack traces disabled. Malformed YAML can create one error per token, and
 * capturing a trace for each is slow.
 */
function withoutStackTraces<T>(work: () => T): T {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = limit;
  }
}

function leafOf(node: Scalar.Parsed, path: Path): Leaf | undefined {
  const text = textOf(node);
  // A file that is only `null` must not pass for an empty config file.
  const isEmpty = text === '' || (path.length > 0 && NULL.test(text));
  return isEmpty && node.type === 'PLAIN' ? undefined : Object.assign(() => text, { path });
}

function textOf({ value }: Scalar.Parsed): string {
  return String(value);
}
