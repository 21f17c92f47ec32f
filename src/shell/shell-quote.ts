/** Quotes printed commands so that they can be pasted into the user's shell. */

import { utf8Bytes } from '../host/base/utf8';
import { escapeControlCharacters } from '../common/input-error';

export type Shell = 'posix' | 'cmd' | 'powershell';

/**
 * For each shell, matches the arguments that need no quoting. The patterns restrict `=` because cmd
 * treats it as a separator and zsh expands a leading `=` to a path.
 */
const PLAIN: Readonly<Record<Shell, RegExp>> = {
  posix: /^[A-Za-z0-9_./:@%+,-][A-Za-z0-9_./:@%+,=-]*$/,
  cmd: /^[A-Za-z0-9_./\\:@+-]+$/,
  powershell: /^[A-Za-z0-9_./\\:][A-Za-z0-9_./\\:@+=-]*$/,
};

/** Characters that are invisible, or that a terminal may interpret instead of displaying. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]|[^\P{Z} ]/gu;

/**
 * Quotes an argument for a shell. Two cases do not round-trip: cmd cannot represent control
 * characters, so they are replaced with escape sequences, and PowerShell before 7.3 drops double
 * quotes when it passes arguments to a program.
 */
export function quoteShellArg(text: string, shell: Shell): string {
  if (PLAIN[shell].test(text)) return text;
  switch (shell) {
    case 'posix':
      return quotePosix(text);
    case 'cmd':
      return quoteCmd(escapeControlCharacters(text));
    case 'powershell':
      return quotePowershell(text);
  }
}

/**
 * Prefixes a command with environment variable assignments. In cmd and PowerShell, the variables
 * stay set after the command.
 * @param variables values by name; names may contain only letters, digits and underscores
 * @param command already quoted for the shell
 */
export function withEnvironment(
  variables: Readonly<Record<string, string>>,
  command: string,
  shell: Shell,
): string {
  const settings = Object.entries(variables).map(([name, value]) => {
    switch (shell) {
      case 'posix':
        return `${name}=${quoteShellArg(value, shell)} `;
      case 'cmd':
        return formatCmdAssignment(name, value);
      case 'powershell':
        return `$env:${name}=${quotePowershell(value)}; `;
    }
  });
  return settings.join('') + command;
}

/**
 * Quotes an argument for a POSIX shell: with single quotes or, if it has invisible characters, as
 * `$(printf ...)` with octal escapes.
 */
function quotePosix(text: string): string {
  if (text.search(INVISIBLE) < 0) return `'${text.replaceAll("'", `'\\''`)}'`;
  const octal = (part: string) =>
    [...utf8Bytes(part)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  // Command substitution strips trailing newlines, so they are appended separately.
  const [breaks = ''] = /\n*$/.exec(text) ?? [];
  const format = text
    .slice(0, text.length - breaks.length)
    .replace(/^-|[\\'!]/g, octal)
    .replaceAll('%', '%%')
    .replace(INVISIBLE, octal);
  return `"$(printf '${format}')"${breaks === '' ? '' : `$'${'\\n'.repeat(breaks.length)}'`}`;
}

/**
 * Quotes an argument for cmd.exe. Each `%` is escaped with a caret outside the quotes, because cmd
 * expands %NAME% even inside them. Embedded quotes, and backslashes before a quote, are doubled for
 * the program's argument parser.
 */
function quoteCmd(text: string): string {
  const quoted = (part: string) => `"${part.replace(/(\\*)("|$)/g, '$1$1$2$2')}"`;
  if (!text.includes('%')) return quoted(text);
  const parts = text.split('%');
  return parts.map((part) => (part === '' ? '' : quoted(part))).join('^%');
}

/**
 * Formats a cmd.exe `set` command. The `set "NAME=value"` form cannot escape `"` or `%`, so values
 * that contain those characters are escaped with carets instead.
 */
function formatCmdAssignment(name: string, value: string): string {
  if (!/[%"]/.test(value)) return `set "${name}=${value}" && `;
  // Put no space before `&&`, because cmd would include it in the unquoted value.
  return `set ${name}=${value.replace(/[()%!^"<>&|]/g, '^$&')}&& `;
}

/**
 * Quotes an argument for PowerShell. Curly quotes are escaped too, because PowerShell treats them
 * as string delimiters. Invisible characters are written as `[char]0x...`.
 */
function quotePowershell(text: string): string {
  const quoted = `'${text.replace(/['\u2018-\u201b]/g, '$&$&')}'`;
  const added = quoted.replace(INVISIBLE, (character) => {
    const units = character.split('').map((unit) => `[char]0x${unit.charCodeAt(0).toString(16)}`);
    return `'+${units.join('+')}+'`;
  });
  return added === quoted ? quoted : `(${added})`;
}
