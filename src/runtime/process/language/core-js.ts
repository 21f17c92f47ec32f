/** Evaluates the polyfills of core-js, without any effect that the program could notice. */

import { SHARED } from '../../built-ins';
import { realm } from '../current-realm';

const global = globalThis;
const random = Reflect.get(Math, 'random');
const { supply } = realm.engineGaps;
const shared = Object.fromEntries(
  SHARED.map((name) => [name, Reflect.get(global, name) as unknown]),
);

// The library keeps state in the global object, draws a random number, and prefers what it finds.
Reflect.set(global, 'globalThis', { ...shared, Math, Promise });
Math.random = () => 0;
realm.engineGaps.supply = () => undefined;
try {
  require('core-js-pure/modules/es.array.from-async');
  require('core-js-pure/modules/es.error.is-error');
  require('core-js-pure/modules/es.object.group-by');
  require('core-js-pure/modules/es.regexp.escape');
  require('core-js-pure/modules/es.map.group-by');
  require('core-js-pure/modules/es.map.get-or-insert');
  require('core-js-pure/modules/es.map.get-or-insert-computed');
  require('core-js-pure/modules/es.weak-map.get-or-insert');
  require('core-js-pure/modules/es.weak-map.get-or-insert-computed');
  require('core-js-pure/modules/es.set.difference.v2');
  require('core-js-pure/modules/es.set.intersection.v2');
  require('core-js-pure/modules/es.set.is-disjoint-from.v2');
  require('core-js-pure/modules/es.set.is-subset-of.v2');
  require('core-js-pure/modules/es.set.is-superset-of.v2');
  require('core-js-pure/modules/es.set.symmetric-difference.v2');
  require('core-js-pure/modules/es.set.union.v2');
  require('core-js-pure/modules/es.iterator.concat');
  require('core-js-pure/modules/es.iterator.drop');
  require('core-js-pure/modules/es.iterator.every');
  require('core-js-pure/modules/es.iterator.filter');
  require('core-js-pure/modules/es.iterator.find');
  require('core-js-pure/modules/es.iterator.flat-map');
  require('core-js-pure/modules/es.iterator.for-each');
  require('core-js-pure/modules/es.iterator.from');
  require('core-js-pure/modules/es.iterator.map');
  require('core-js-pure/modules/es.iterator.reduce');
  require('core-js-pure/modules/es.iterator.some');
  require('core-js-pure/modules/es.iterator.take');
  require('core-js-pure/modules/es.iterator.to-array');
  require('core-js-pure/modules/es.suppressed-error.constructor');
  require('core-js-pure/modules/es.disposable-stack.constructor');
  require('core-js-pure/modules/es.async-disposable-stack.constructor');
} finally {
  Reflect.set(global, 'globalThis', global);
  Math.random = random;
  realm.engineGaps.supply = supply;
}

/** Has the globals by their names, and the methods of a class under a name such as `SetPrototype`. */
export const polyfills = require('core-js-pure/internals/path') as Record<
  string,
  Record<string, (...args: unknown[]) => unknown> | undefined
>;

export const roundToFloat = require('core-js-pure/internals/math-float-round') as (
  value: number,
  epsilon: number,
  largest: number,
  smallestNormal: number,
) => number;

interface Decoded {
  bytes: Uint8Array | number[];
  read: number;
  written: number;
}

export const fromHex = require('core-js-pure/internals/uint8-from-hex') as (
  text: string,
  into?: Uint8Array,
) => Omit<Decoded, 'written'>;
export const fromBase64 = require('core-js-pure/internals/uint8-from-base64') as (
  text: string,
  options: unknown,
  into: null,
  lengthMax: number,
) => Decoded;
