/** The module `url`. */

import { virtualProcess } from '../process';
import { unescape } from './querystring';
import { rejectApi } from '../unsupported';

type Legacy = { Url: unknown } & Record<
  'parse' | 'format' | 'resolve',
  (...args: unknown[]) => unknown
>;

/** The package is slow to evaluate, and many programs need only `URL`. */
const legacy = () => require('url') as Legacy;

export function urlToHttpOptions(url: URL): object {
  const { protocol, hash, search, pathname, href, port, username, password } = url;
  const hostname = url.hostname.replace(/^\[|\]$/g, '');
  return {
    ...{ protocol, hostname, hash, search, pathname, path: pathname + search, href },
    ...(port !== '' && { port: Number(port) }),
    ...(username + password !== '' && { auth: unescape(`${username}:${password}`) }),
  };
}

export const url = {
  ...{ URL, URLSearchParams, urlToHttpOptions },
  get Url() {
    return legacy().Url;
  },
  parse: (...args: unknown[]): unknown => legacy().parse(...args),
  format(value: URL | string, options?: object): unknown {
    if (options !== undefined) rejectApi('url.format with options');
    return value instanceof URL ? value.href : legacy().format(value);
  },
  resolve: (from: string, to: string) => legacy().resolve(from, to),
  fileURLToPath: (file: string | URL) => decodeURIComponent(new URL(file).pathname),
  pathToFileURL: (path: string) => new URL(path, `file://${virtualProcess.cwd()}/`),
};
