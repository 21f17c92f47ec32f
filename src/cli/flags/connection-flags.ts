/** Flags and error handling shared by the commands that connect to a running node. */

import type { Argv } from 'yargs';
import { InputError } from '../../common/input-error';
import { detectShell } from '../../shell/detect-shell';
import { quoteShellArg } from '../../shell/shell-quote';
import {
  type ClientCredentials,
  ConnectionError,
  CONNECTION_REFUSED,
} from '../../server/client/resp-client';
import { CLI_NAME } from '../terminal/cli-name';
import { readPassword, readPem } from './credentials';
import { textFlag } from './flag-types';

/** The default `--port` of `owners`. */
export const DEFAULT_PORT = '7001';

export function withHostFlag(flags: Argv) {
  return flags.options({
    host: textFlag('Hostname or IP address to connect to', { default: 'localhost' }),
  });
}

export function withCredentialFlags<Flags>(flags: Argv<Flags>) {
  return flags.options({
    'password-file': textFlag(
      'File containing the client password; by default, the password is read from RINGSIM_PASSWORD',
    ),
    'tls-ca': textFlag(
      'PEM file containing the CA certificate used to verify the node; enables TLS',
    ),
  });
}

export function readClientCredentials({
  passwordFile,
  tlsCa,
}: {
  readonly passwordFile?: string | undefined;
  readonly tlsCa?: string | undefined;
}): ClientCredentials {
  return {
    password: readPassword(passwordFile),
    ca: tlsCa === undefined ? undefined : readPem(tlsCa),
  };
}

/**
 * Awaits a connection. If it is refused, extends the error with a hint on how to start a cluster.
 */
export async function withConnectionHint<T>(connecting: Promise<T>): Promise<T> {
  try {
    return await connecting;
  } catch (error) {
    if (!(error instanceof ConnectionError) || error.problem !== CONNECTION_REFUSED) throw error;
    throw new InputError(
      error.place,
      `${CONNECTION_REFUSED}; to start a local cluster, run: ${CLI_NAME} cluster`,
    );
  }
}

/**
 * Formats the user's connection flags, so that a suggested command connects to the same cluster.
 */
export function connectionFlags(
  given: Partial<Record<'host' | 'port' | 'passwordFile' | 'tlsCa', string | undefined>>,
): string {
  const flags = Object.entries({
    host: given.host === 'localhost' ? undefined : given.host,
    port: given.port === DEFAULT_PORT ? undefined : given.port,
    'password-file': given.passwordFile,
    'tls-ca': given.tlsCa,
  });
  return flags
    .map(([name, value]) =>
      value === undefined ? '' : ` --${name} ${quoteShellArg(value, detectShell())}`,
    )
    .join('');
}
