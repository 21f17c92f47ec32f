/** The bundler puts these in place of the globals that Jest's jsdom environment does not have. */

import { runInThisContext } from 'node:vm';

export { TextDecoder, TextEncoder } from 'node:util';
export const structuredClone = runInThisContext('structuredClone');
