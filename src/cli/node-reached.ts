/** Flags and error handling shared by the commands that connect to a running node. */

import type { Argv } from 'yargs';
import { InputError } from '../scenario/input-error';
import { type Access, Disconnected, NOBODY } from '../server/resp/resp-client';
import { PROGRAM } from './program-name';
import { passwordIn, pemIn } from './serve-access';

export function withHost(flags: Argv) {
  return flags.option('host', {
    type: 'string',
    default: 'localhost',
    requiresArg: true,
    describe: 'Hostname or IP address to connect to',
  } as const);
}

export function withAccess<Flags>(flags: Argv<Flags>) {
  return flags
    .option('password-file', {
      type: 'string',
      requiresArg: true,
      describe:
        'File containing the client password; by default, the password is read from RINGSIM_PASSWORD',
    } as const)
    .option('tls-ca', {
      type: 'string',
      requiresArg: true,
      describe: 'PEM file containing the CA certificate used to verify the node; enables TLS',
    } as const);
}

export function accessOf({
  passwordFile,
  tlsCa,
}: {
  readonly passwordFile?: string | undefined;
  readonly tlsCa?: string | undefined;
}): Access {
  return {
    password: passwordIn(passwordFile),
    ca: tlsCa === undefined ? undefined : pemIn(tlsCa),
  };
}

/** Adds a hint on starting a cluster to a "connection refused" error. */
export async function reached<T>(answered: Promise<T>): Promise<T> {
  try {
    return await answered;
  } catch (error) {
    if (!(error instanceof Disconnected) || error.problem !== NOBODY) throw error;
    throw new InputError(
      error.place,
      `${NOBODY}; to start a local cluster, run: ${PROGRAM} cluster`,
    );
  }
}
