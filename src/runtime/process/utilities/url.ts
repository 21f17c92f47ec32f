/** The module `url`. */

import { failure } from '../node-errors';
import { virtualProcess } from '../process';
import { unescape } from './querystring';
import { rejectApi } from '../unsupported';

type Legacy = typeof import('./legacy-url').legacyUrl;

/** The package is slow to evaluate, and many programs need only `URL`. */
const legacy = () => (require('./legacy-url') as { legacyUrl: Legacy }).legacyUrl;

export function urlToHttpOptions(url: URL): object {
  const { protocol, hash, search, pathname, href, port, username, password } = url;
  const hostname = url.hostname.replace(/^\[|\]$/g, '');
  return {
    protocol,
    hostname,
    hash,
    search,
    pathname,
    path: pathname + search,
    href,
    ...(port !== '' && { port: Number(port) }),
    ...(username + password !== '' && { auth: unescape(`${username}:${password}`) }),
  };
}

function domainToASCII(hostname: string): string {
  // The setter ignores an invalid name, which leaves the two hosts different.
  const setOn = (base: string) => Object.assign(new URL(base), { hostname }).hostname;
  return setOn('ws://a') === setOn('ws://b') ? setOn('ws://a') : '';
}

const percentEncoded = (character: string) =>
  `%${character.charCodeAt(0).toString(16).toUpperCase()}`;

export const url = {
  URL,
  URLSearchParams,
  urlToHttpOptions,
  domainToASCII,
  domainToUnicode(domain: string): string {
    const name = domainToASCII(domain);
    return name.includes('xn--') ? rejectApi('url.domainToUnicode of an international name') : name;
  },
  get Url() {
    return legacy().Url;
  },
  parse: (...args: unknown[]): unknown => legacy().parse(...args),
  format(value: URL | string, options?: object): unknown {
    if (options !== undefined) rejectApi('url.format with options');
    return value instanceof URL ? value.href : legacy().format(value);
  },
  resolve: (from: string, to: string) => legacy().resolve(from, to),
  fileURLToPath(file: string | URL): string {
    const { protocol, pathname } = new URL(file);
    if (protocol === 'file:') return decodeURIComponent(pathname);
    throw failure('ERR_INVALID_URL_SCHEME', 'The URL must be of scheme file', TypeError);
  },
  pathToFileURL: (path: string) =>
    new URL(
      path.replace(/[%?#\\|[\]~]/g, percentEncoded).replace(/^(?!\/)/, './'),
      `file://${virtualProcess.cwd()}/`,
    ),
};
