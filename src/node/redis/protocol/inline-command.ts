/**
 * Splits an inline command into whitespace-separated arguments, with the quoting rules of Redis.
 */

const WHITESPACE = ' \t\r\n\v\f\0';
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
const HEX_BYTE = /^x[0-9a-f]{2}/i;

/** Splits an inline command into arguments, or returns undefined if the quotes are unbalanced. */
export function splitInlineCommand(text: string): string[] | undefined {
  const words: string[] = [];
  let at = 0;
  while (at < text.length) {
    if (isWhitespace(text, at)) {
      at++;
      continue;
    }
    const word = parseArgument(text, at);
    if (word === undefined) return undefined;
    words.push(word.text);
    at = word.end;
  }
  return words;
}

interface InlineArgument {
  readonly text: string;
  /** Index of the first character after the argument. */
  readonly end: number;
}

function isWhitespace(text: string, at: number): boolean {
  return WHITESPACE.includes(text.charAt(at));
}

/**
 * Parses one argument. It ends at whitespace or at a closing quote, which must be followed by
 * whitespace or the end of the line.
 */
function parseArgument(text: string, start: number): InlineArgument | undefined {
  let end = start;
  for (; end < text.length && !isWhitespace(text, end); end++) {
    const character = text.charAt(end);
    if (character !== '"' && character !== "'") continue;
    const quoted =
      character === '"' ? parseDoubleQuoted(text, end + 1) : parseSingleQuoted(text, end + 1);
    if (quoted === undefined || !isWhitespace(text, quoted.end)) return undefined;
    return { text: text.slice(start, end) + quoted.text, end: quoted.end };
  }
  return { text: text.slice(start, end), end };
}

/**
 * Parses a double-quoted argument, which may contain backslash escapes.
 * @param start index after the opening quote
 */
function parseDoubleQuoted(text: string, start: number): InlineArgument | undefined {
  let word = '';
  for (let at = start; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') return { text: word, end: at + 1 };
    if (character !== '\\') {
      word += character;
      continue;
    }
    at++;
    if (HEX_BYTE.test(text.slice(at, at + 3))) {
      word += String.fromCharCode(parseInt(text.slice(at + 1, at + 3), 16));
      at += 2;
    } else word += ESCAPED[text.charAt(at)] ?? text.charAt(at);
  }
  return undefined;
}

/**
 * Parses a single-quoted argument, in which only the quote can be escaped.
 * @param start index after the opening quote
 */
function parseSingleQuoted(text: string, start: number): InlineArgument | undefined {
  let word = '';
  for (let at = start; at < text.length; at++) {
    if (text.charAt(at) === "'") return { text: word, end: at + 1 };
    if (text.startsWith("\\'", at)) at++;
    word += text.charAt(at);
  }
  return undefined;
}
