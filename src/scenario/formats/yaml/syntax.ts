/**
 * Reports YAML syntax errors. Only the first is reported, because later ones usually follow from
 * it.
 */

import type { ErrorCode, YAMLError } from 'yaml';
import { describeUnusualSpace, UNUSUAL_SPACE } from '../../values/unusual-spaces';

interface SyntaxProblem {
  readonly offset: number;
  readonly text: string;
}

/** Clearer messages for common errors. Other codes use the parser's own message. */
const MESSAGES: Partial<Record<ErrorCode, string>> = {
  TAB_AS_INDENT: 'indent with spaces, not tabs',
  BAD_INDENT: 'this line is indented differently from its siblings',
  BLOCK_AS_IMPLICIT_KEY:
    'unexpected ": " inside a value; check for a missing colon, space or { before it',
  BLOCK_IN_FLOW: 'missing comma before the next key',
  BAD_ALIAS: 'text that starts with & or * must be quoted',
  UNEXPECTED_TOKEN: 'unexpected token',
};
const NO_COLON = 'missing ": " after the key';
/** If the parser finds several errors at the same offset, one with these codes is reported. */
const PREFERRED_CODES: readonly ErrorCode[] = ['TAB_AS_INDENT', 'BAD_SCALAR_START', 'BAD_ALIAS'];

/** The control character that the YAML lexer emits before an unquoted scalar. */
const SCALAR = '\u001f';
/** The control character that the YAML lexer emits when a `[` or `{` is not closed. */
const FLOW_END = '\u0018';
const CLOSING: Readonly<Record<string, string>> = { '{': '}', '[': ']' };

/** Tracks brackets and quotes to find one that is never closed. */
export class BracketTracker {
  /** Offset of the first unclosed bracket or quote. */
  unclosed: number | undefined;
  private readonly open: { readonly closing: string; readonly offset: number }[] = [];
  private isScalar = false;

  /**
   * Updates the open brackets and quotes for one token.
   * @param lexeme the next token from the `yaml` package's lexer
   */
  add(lexeme: string, offset: number): void {
    const isText = this.isScalar;
    this.isScalar = lexeme === SCALAR;
    if (isText) return;
    const closing = CLOSING[lexeme];
    if (closing !== undefined) this.open.push({ closing, offset });
    if (lexeme === '}' || lexeme === ']') {
      const last = this.open.pop();
      if (last !== undefined && last.closing !== lexeme) this.unclosed ??= last.offset;
    }
    if (lexeme === FLOW_END) this.end();
    const isQuote = /^["']/.test(lexeme);
    if (isQuote && (lexeme.length === 1 || !lexeme.endsWith(lexeme[0]!))) this.unclosed ??= offset;
  }

  /**
   * If a bracket is still open, records its offset in `unclosed`. Called when no closing bracket
   * can follow, such as at the end of the input.
   */
  end(): void {
    this.unclosed ??= this.open.at(-1)?.offset;
    this.open.length = 0;
  }
}

/**
 * Matches an unusual space that stands where YAML needs a real one: as indentation, after `:` or
 * `-`, before a comment, or at the end of a line.
 */
const MISPLACED_SPACE = new RegExp(
  `(?<=^-?|\\n *|:)${UNUSUAL_SPACE}|${UNUSUAL_SPACE}(?=$|[\\r\\n#])`,
  'u',
);

/**
 * Finds a problem in unquoted text that was caused by pasting. The parser would either report a
 * misleading error or silently accept the text as part of a value.
 * @param offset the offset of the text in the file
 */
export function pasteProblem(unquoted: string, offset: number): SyntaxProblem | undefined {
  if (unquoted.startsWith('```'))
    return { offset, text: 'invalid YAML: remove the Markdown code fence (```)' };
  const space = MISPLACED_SPACE.exec(unquoted);
  if (space === null) return undefined;
  return { offset: offset + space.index, text: describeUnusualSpace(space[0])! };
}

/** Returns the earliest syntax error and its offset. */
export function syntaxProblem(
  errors: readonly YAMLError[],
  unclosed: number | undefined,
): SyntaxProblem {
  const first = errors.reduce((least, { pos }) => Math.min(least, pos[0]), Infinity);
  const there = errors.filter(({ pos }) => pos[0] === first);
  if (unclosed !== undefined && unclosed <= first) {
    return { offset: unclosed, text: 'invalid YAML: this bracket or quote is never closed' };
  }
  const error = there.find(({ code }) => PREFERRED_CODES.includes(code)) ?? there[0]!;
  // When a key is indented too far, YAML parses it as part of the previous line's value. Report
  // that as an indentation error.
  const tooFar = there.find(({ code }) => code === 'MULTILINE_IMPLICIT_KEY');
  if (error.code === 'BLOCK_AS_IMPLICIT_KEY' && tooFar !== undefined) {
    return { offset: tooFar.pos[1] - 1, text: `invalid YAML: ${MESSAGES.BAD_INDENT!}` };
  }
  // Detect a missing colon by the message text. The parser uses two error codes for it, and one of
  // them also covers other errors.
  const words = error.message.startsWith('Implicit') ? NO_COLON : MESSAGES[error.code];
  return { offset: first, text: `invalid YAML: ${words ?? error.message}` };
}
