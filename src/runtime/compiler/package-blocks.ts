/** Gives the functions and branches of packages the probes of `../dormant-probes.ts`. */

import type { AnyNode } from 'acorn';
import { BLOCKS } from '../dormant-probes';
import type { Editor } from './editor';

/** Returns the index of a node's file and its line, as in `3,120`, if it is in a package. */
type PlaceOf = (node: AnyNode) => string | undefined;

export function blockProbe(place: string | undefined, block: keyof typeof BLOCKS): string {
  return place === undefined ? '' : `$sim.ran(${place},${Object.keys(BLOCKS).indexOf(block)});`;
}

/** Makes the edit that precedes all others of `node`, and returns the one that follows them. */
export function rewriteBlock(
  editor: Editor,
  node: AnyNode,
  parent: AnyNode,
  placeOf: PlaceOf,
): (() => void) | undefined {
  const isArm = parent.type === 'IfStatement' && node !== parent.test;
  const isCatch = parent.type === 'CatchClause' && node === parent.body;
  const isCase = parent.type === 'SwitchCase' && node === parent.consequent[0];
  const place = isArm || isCatch || isCase ? placeOf(isArm ? parent : node) : undefined;
  if (place === undefined) return undefined;
  if (isArm) {
    const probe = blockProbe(place, node === parent.consequent ? 'then' : 'else');
    const otherwise = parent.alternate ? '' : `else{${blockProbe(place, 'else')}}`;
    return editor.wrap(node.start, node.end, `{${probe}`, `}${otherwise}`);
  }
  editor.insert(node.start + Number(isCatch), blockProbe(place, isCatch ? 'catch' : 'case'));
  return undefined;
}
