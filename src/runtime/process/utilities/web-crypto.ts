/** The global `crypto`. Its member `subtle` is evaluated on first use. */

import { share } from '../built-in-changes';
import { partialApi } from '../complete-api';
import { randomFunctions } from './random';

export const subtleCrypto = () => require('./subtle-crypto') as typeof import('./subtle-crypto');

export const webCrypto = partialApi('crypto.webcrypto', {
  getRandomValues: randomFunctions.getRandomValues,
  randomUUID: randomFunctions.randomUUID,
  get subtle(): object {
    return share(subtleCrypto().subtle, 'crypto.subtle');
  },
});

/** Returns the module `crypto`, which also leads to the global. */
export function cryptoModule(): object {
  return {
    ...(require('./crypto') as typeof import('./crypto')).nodeCrypto,
    webcrypto: webCrypto,
    get subtle() {
      return webCrypto.subtle;
    },
  };
}
