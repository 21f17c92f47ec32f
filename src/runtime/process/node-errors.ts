/**
 * Errors with the codes and fields that Node.js gives them.
 *
 * A call with two mistakes can report either one. Unlike in Node.js, these cause no error: a
 * `process.exitCode` that is not a number, `structuredClone` of a proxy, and a call of a method
 * such as `performance.now` without its object.
 */

const ERRNOS = {
  EBADF: -9,
  EACCES: -13,
  EINVAL: -22,
  EPIPE: -32,
  EMSGSIZE: -90,
  EADDRINUSE: -98,
  EADDRNOTAVAIL: -99,
  ECONNRESET: -104,
  ETIMEDOUT: -110,
  ECONNREFUSED: -111,
  ECANCELED: -125,
};

export interface Peer {
  readonly address: string;
  readonly port: number;
}

export function failure(code: string, message: string, type = Error): Error {
  return Object.assign(new type(message), { code });
}

export function systemError(syscall: string, code: keyof typeof ERRNOS, peer?: Peer): Error {
  const message = `${syscall} ${code}${peer ? ` ${peer.address}:${peer.port}` : ''}`;
  return Object.assign(new Error(message), { errno: ERRNOS[code], code, syscall }, peer);
}

export function invalidType(name: string, type: string): Error {
  return failure(
    'ERR_INVALID_ARG_TYPE',
    `The "${name}" argument must be of type ${type}`,
    TypeError,
  );
}

export function outOfRange(name: string): Error {
  return failure('ERR_OUT_OF_RANGE', `The value of "${name}" is out of range.`, RangeError);
}

export function integerOf(given: unknown, name: string, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof given !== 'number') throw invalidType(name, 'number');
  if (Number.isInteger(given) && given >= 0 && given <= max) return given;
  const message = `The value of "${name}" is out of range. Received ${given}`;
  throw failure('ERR_OUT_OF_RANGE', message, RangeError);
}

export function portOf(given: unknown, lowest = 0): number {
  const port = given === '' ? NaN : Number(given);
  if (Number.isInteger(port) && port >= lowest && port <= 0xffff) return port;
  const message = `Port should be >= ${lowest} and < 65536. Received ${String(given)}.`;
  throw failure('ERR_SOCKET_BAD_PORT', message, RangeError);
}
