/** `--protocol ./mine.js`: a membership protocol from a user's module. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { fields } from '../node/field-types';
import { PROTOCOLS, type Protocols } from '../node/membership/protocols';
import { InputError } from '../scenario/input-error';
import { knownProtocol } from '../scenario/users-protocol';
import { thrownInWords } from './advance';
import { loadAnew } from './load-anew';
import { reasonOf } from './system-error';
import { flagOf } from './scenario-file';
import { signalsIn, withinTime } from './time-limit';

/** Lets a command take such a module. */
export function withProtocolFlag<T>(flags: Argv<T>) {
  return flags.option('protocol', {
    type: 'string',
    requiresArg: true,
    describe: 'JavaScript module that exports a custom membership protocol',
  } as const);
}

/** The flag again, for commands that are printed; begins with a space. */
export function protocolFlag(path: string | undefined): string {
  return path === undefined ? '' : ` ${flagOf('protocol', path)}`;
}

/**
 * What scenarios may name: our protocols, and that of the module if one is given.
 * @throws InputError where it cannot be loaded, or exports no protocol
 */
export async function protocolsFrom(path: string | undefined): Promise<Protocols> {
  if (path === undefined) return PROTOCOLS;
  const [name, protocol] = knownProtocol(await exportOf(path), path);
  return new Map([...PROTOCOLS, [name, protocol]]);
}

/** What a module exports or, where that is a function, what it makes of our `fields`. */
async function exportOf(path: string): Promise<unknown> {
  try {
    const loaded = (await loadAnew(resolve(path))) as { readonly default?: unknown };
    const exported = loaded.default ?? loaded;
    if (typeof exported !== 'function') return exported;
    await signalsIn();
    return withinTime(() => (exported as (given: object) => unknown)({ fields }));
  } catch (error) {
    if (error instanceof InputError) throw error;
    if (isNotThere(error, resolve(path))) {
      const what = existsSync(path) ? 'a folder, not a module' : reasonOf({ code: 'ENOENT', path });
      throw new InputError(path, `cannot be loaded: ${what}`);
    }
    throw new InputError(path, `cannot be loaded: ${thrownInWords(error)}`);
  }
}

/** The module itself, not one that it asks for. */
function isNotThere(error: unknown, file: string): boolean {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'MODULE_NOT_FOUND' && message.startsWith(`Cannot find module '${file}'`);
}
