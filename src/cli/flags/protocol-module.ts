/** `--protocol ./mine.js`: loads a custom membership protocol from a module. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { fields } from '../../node/field-types';
import { PROTOCOLS, type Protocols } from '../../node/membership/protocols';
import { InputError } from '../../common/input-error';
import { adaptProtocol } from '../../scenario/builder/custom-protocol';
import { formatThrown } from '../workers/advance';
import { reloadModule } from '../files/reload-module';
import { describeSystemError } from '../../io/system-error';
import { formatFlag } from '../files/scenario-file';
import { flushSignals, withTimeLimit } from '../workers/time-limit';

export function withProtocolFlag<T>(flags: Argv<T>) {
  return flags.option('protocol', {
    type: 'string',
    requiresArg: true,
    describe: 'JavaScript module that exports a custom membership protocol',
  } as const);
}

/**
 * Formats the `--protocol` flag with a leading space, or returns an empty string if `path` is
 * undefined.
 */
export function formatProtocolFlag(path: string | undefined): string {
  return path === undefined ? '' : ` ${formatFlag('protocol', path)}`;
}

/**
 * Returns the built-in protocols, plus the module's protocol if `path` is given.
 * @throws InputError if the module cannot be loaded or does not export a protocol
 */
export async function loadProtocols(path: string | undefined): Promise<Protocols> {
  if (path === undefined) return PROTOCOLS;
  const [name, protocol] = adaptProtocol(await loadExport(path), path);
  return new Map([...PROTOCOLS, [name, protocol]]);
}

/**
 * Loads the protocol that a module exports. If the module exports a factory function, calls it and
 * returns the result.
 */
async function loadExport(path: string): Promise<unknown> {
  try {
    const loaded = (await reloadModule(resolve(path))) as { readonly default?: unknown };
    const exported = loaded.default ?? loaded;
    if (typeof exported !== 'function') return exported;
    await flushSignals();
    return withTimeLimit(() => (exported as (given: object) => unknown)({ fields }));
  } catch (error) {
    if (error instanceof InputError) throw error;
    if (isModuleMissing(error, resolve(path))) {
      const what = existsSync(path)
        ? 'is a directory, not a module'
        : describeSystemError({ code: 'ENOENT', path });
      throw new InputError(path, `cannot be loaded: ${what}`);
    }
    throw new InputError(path, `cannot be loaded: ${formatThrown(error)}`);
  }
}

/** True if `file` itself is missing, rather than one of its dependencies. */
function isModuleMissing(error: unknown, file: string): boolean {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'MODULE_NOT_FOUND' && message.startsWith(`Cannot find module '${file}'`);
}
