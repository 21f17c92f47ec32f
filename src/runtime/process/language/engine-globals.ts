/** The globals of the language that a current browser may lack. */

import { realm } from '../current-realm';
import { unsupportedApi } from '../unsupported';

export function engineGlobal(name: string): unknown {
  const found = realm.natives.optional[name];
  if (found === undefined) return unsupportedApi(name);
  return name === 'Temporal'
    ? (require('./temporal') as typeof import('./temporal')).temporal
    : found;
}
