/** Checks the credentials in the metadata of a gRPC call. */

import { createHash } from 'node:crypto';
import { type Metadata, status } from '@grpc/grpc-js';
import { Password } from '../resp/password';
import { CallError } from './status';

/** The methods that require the cluster token instead of the client password. */
const CLUSTER_METHODS = /NodeInternal\/(Replicate|SyncKeys)$/;

/**
 * Derives the bearer token for the replication methods. Unlike the cluster secret, an intercepted
 * token cannot be used to join the cluster.
 */
function clusterToken(secret: string): string {
  return createHash('sha256').update(`grpc:${secret}`).digest('hex');
}

export class Authenticator {
  private readonly password: Password | undefined;
  private readonly token: Password | undefined;

  constructor(password: string | undefined, secret: string | undefined) {
    this.password = password === undefined ? undefined : new Password(password);
    this.token = secret === undefined ? undefined : new Password(clusterToken(secret));
  }

  get hasPassword(): boolean {
    return this.password !== undefined;
  }

  /** Returns the reason to reject a call, or undefined if the call is allowed. */
  check(path: string, metadata: Metadata): CallError | undefined {
    const { password, token } = this;
    // Text metadata is limited to ASCII, so other passwords need the binary variant.
    const [given = ''] = [...metadata.get('authorization'), ...metadata.get('authorization-bin')];
    const candidates = bearerCredentials(Buffer.from(given));
    const matches = (expected: Password | undefined) =>
      candidates.some((candidate) => expected?.matches(candidate));
    if (!CLUSTER_METHODS.test(path)) {
      if (password === undefined || matches(password) || matches(token)) return undefined;
      return unauthenticated('password');
    }
    if (token !== undefined) return matches(token) ? undefined : unauthenticated('cluster token');
    return new CallError(
      status.PERMISSION_DENIED,
      'this method is disabled, because the node has no cluster secret; start it with --secret-file',
    );
  }
}

/**
 * Returns the possible credentials in an `authorization` value. In HTTP, the scheme is
 * case-insensitive and several spaces may follow it, but a password may also start with a space.
 */
function bearerCredentials(value: Buffer): Buffer[] {
  const prefix = /^bearer +/i.exec(value.toString('latin1'))?.[0];
  return prefix === undefined
    ? []
    : [value.subarray(prefix.length), value.subarray('bearer '.length)];
}

function unauthenticated(credential: string): CallError {
  return new CallError(
    status.UNAUTHENTICATED,
    `the ${credential} is missing or wrong; send the metadata "authorization: Bearer <${credential}>"`,
  );
}
