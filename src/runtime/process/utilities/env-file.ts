/** `util.parseEnv` and `process.loadEnvFile`. */

import { invalidType } from '../node-errors';
import { virtualProcess } from '../process';

/** A name, and then a quoted value, which can span lines, or a bare one, which a comment ends. */
const ASSIGNMENT = /^[ \t]*(?:export +)?([^\s#=][^\n=]*)=[ \t]*(?:(["'`])([^]*?)\2|([^\n#]*))/gm;

export function parseEnv(content: unknown): Record<string, string> {
  if (typeof content !== 'string') throw invalidType('content', 'string');
  const values = new Map<string, string>();
  for (const [, name, quote, quoted, bare] of content.replaceAll('\r', '').matchAll(ASSIGNMENT))
    values.set(
      name!.trim(),
      quote === '"' ? quoted!.replaceAll('\\n', '\n') : (quoted ?? bare!.trim()),
    );
  return Object.fromEntries([...values].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function loadEnvFile(path?: unknown): void {
  const { fs } = require('../fs/fs') as { fs: typeof import('node:fs') };
  const values = parseEnv(fs.readFileSync((path ?? '.env') as string, 'utf8'));
  for (const [name, value] of Object.entries(values)) virtualProcess.env[name] ??= value;
}
