/**
 * Reads credentials from files or environment variables. They are never passed as arguments,
 * because `ps` would show them.
 */

import { InputError } from '../../common/input-error';
import type { Certificates, Contact } from '../../server/net/tls';
import { readLimited } from '../../inputs/load-scenario';
import { TlsFiles, type TlsFlags } from '../../server/net/tls-files';

const LOOPBACK: readonly string[] = ['localhost', '127.0.0.1', '::1'];

const PEM_BYTES_MAX = 1_048_576;
const LINE_BYTES_MAX = 4096;
/**
 * Minimum length of the cluster secret. An eavesdropper on a handshake could brute-force a shorter
 * one offline.
 */
const SECRET_LENGTH_MIN = 16;

export interface CredentialFlags extends TlsFlags {
  readonly host: string;
  readonly passwordFile?: string | undefined;
  readonly secretFile?: string | undefined;
  readonly allowPlaintext: boolean;
}

export interface ServerCredentials {
  readonly password: string | undefined;
  readonly secret: string | undefined;
  readonly certificates: Certificates | undefined;
  readonly tlsFiles: TlsFiles;
}

/**
 * Reads the client password, the cluster secret and the TLS certificates.
 * @throws InputError if a file is unreadable, or a non-loopback host lacks a password, a secret or TLS
 */
export function readServerCredentials(flags: CredentialFlags): ServerCredentials {
  const { host, passwordFile, secretFile } = flags;
  const password = readPassword(passwordFile);
  const secret = readSingleLine('--secret-file', secretFile, 'RINGSIM_SECRET');
  if (secret !== undefined && secret.length < SECRET_LENGTH_MIN) {
    throw new InputError(
      'cluster secret',
      `the secret must have at least ${SECRET_LENGTH_MIN} characters; generate one with: openssl rand -hex 32`,
    );
  }
  if (!LOOPBACK.includes(host) && (password === undefined || secret === undefined)) {
    throw new InputError(
      `--host ${host}`,
      'a non-loopback address requires --password-file (for clients) and --secret-file (for nodes)',
    );
  }
  const tlsFiles = readTlsFiles(flags, 'node');
  return { password, secret, certificates: tlsFiles.certificates, tlsFiles };
}

/**
 * Reads the client password and the TLS certificates of a proxy.
 * @param nodes the entries of `--join`, to which the proxy sends the password
 * @throws InputError if a file is unreadable, or a non-loopback host lacks a password or TLS
 */
export function readProxyCredentials(
  flags: CredentialFlags,
  nodes: readonly Pick<Contact, 'host'>[],
): Omit<ServerCredentials, 'secret'> {
  const { host, passwordFile } = flags;
  const password = readPassword(passwordFile);
  if (!LOOPBACK.includes(host) && password === undefined)
    throw new InputError(`--host ${host}`, 'a non-loopback address requires --password-file');
  const tlsFiles = readTlsFiles(flags, 'proxy');
  if (password !== undefined && flags.tlsCa === undefined && !flags.allowPlaintext)
    for (const node of nodes) rejectPlaintext('--join', node.host, '--tls-ca');
  return { password, certificates: tlsFiles.certificates, tlsFiles };
}

function readTlsFiles(flags: CredentialFlags, role: 'node' | 'proxy'): TlsFiles {
  const tlsFiles = new TlsFiles(flags, role, readPem);
  if (tlsFiles.certificates === undefined && !flags.allowPlaintext)
    rejectPlaintext('--host', flags.host, '--tls-cert and --tls-key');
  return tlsFiles;
}

function rejectPlaintext(flag: string, host: string, tlsFlags: string): void {
  if (LOOPBACK.includes(host)) return;
  throw new InputError(
    `${flag} ${host}`,
    `without TLS, the password and all values would cross the network unencrypted; add ${tlsFlags}, or --allow-plaintext if you trust the network`,
  );
}

/** A `--remove-password` that stayed in a service's flags would hide the loss of a later password. */
export function rejectPasswordWithRemoval(password: string | undefined, isRemoved: boolean): void {
  if (password === undefined || !isRemoved) return;
  throw new InputError(
    '--remove-password',
    'this flag cannot be combined with --password-file or RINGSIM_PASSWORD',
  );
}

/** Reads the password that clients send with AUTH. */
export function readPassword(file: string | undefined): string | undefined {
  return readSingleLine('--password-file', file, 'RINGSIM_PASSWORD');
}

/**
 * Reads a single-line value from the file or, if there is no file, from the environment variable.
 */
function readSingleLine(
  flag: string,
  file: string | undefined,
  variable: string,
): string | undefined {
  const text =
    file === undefined
      ? process.env[variable]
      : Buffer.from(readLimited(file, LINE_BYTES_MAX, 'a file')).toString('utf8');
  if (text === undefined) return undefined;
  // Node.js's diagnostic reports list the environment, and get attached to bug reports.
  if (file === undefined) process.report.excludeEnv = true;
  const source = file === undefined ? variable : `${flag} ${file}`;
  const value = text.replace(/\r?\n$/, '');
  if (value === '') throw new InputError(source, 'is empty');
  if (value.includes('\n')) throw new InputError(source, 'the value must contain only one line');
  if (text.length > LINE_BYTES_MAX)
    throw new InputError(source, `the value is too long; the limit is ${LINE_BYTES_MAX} bytes`);
  return value;
}

export function readPem(file: string): Buffer {
  const bytes = Buffer.from(readLimited(file, PEM_BYTES_MAX, 'a file'));
  if (bytes.includes('-----BEGIN ')) return bytes;
  throw new InputError(file, 'the file does not contain a PEM-encoded certificate or key');
}
