/**
 * Hashes the states of a cluster, and the changes between them, so that similar ones collide. A list
 * counts as its length and its last item, and the order of the nodes does not count.
 */

import type { PropertyMonitor } from '../../plugins/running/property-monitor';
import type { BareNode } from './bare-node';
import { STATE_HASHES } from '../coverage/explored';

const { imul } = Math;
const { isArray } = Array;
const DEPTH_MAX = 3;
/** Bounds the work for a state that is keyed by data, such as request IDs. */
const PLACES_MAX = 64;
/** A leaf is 0 if its value is falsy, positive if it has a size, and otherwise negative. */
const TRUTHY = -1;
const STRING_BITS = -0x4000_0000;
const RISEN = 1;
const FALLEN = 2;
const HIGHEST = 0;
const LOWER = 1;

type Nodes = readonly (BareNode | undefined)[];

/** A path into the result of `inspect`. */
interface Place {
  readonly index: number;
  readonly hash: number;
  readonly children: Map<unknown, Place>;
}

export class StateShapes {
  private readonly places: Place[] = [{ index: 0, hash: 0, children: new Map() }];

  /** Returns a hash of which fields have risen or fallen since the previous call; 0 if none has. */
  changeOf(nodes: Nodes, monitor: PropertyMonitor): number {
    const { places } = this;
    let change = 0;
    for (const node of nodes) {
      if (node?.hasRun !== true) continue;
      const before = node.leaves;
      const leaves = (node.leaves = places.map(() => 0));
      node.hasRun = false;
      this.flatten(node.code && monitor.stateOf(node.self, node.code), places[0], leaves, 0);
      for (let i = 0; i < before.length; i++) {
        const value = leaves[i]!;
        if (value !== before[i])
          change = mix(change + i, value < 0 ? value : value > before[i]! ? RISEN : FALLEN);
      }
    }
    return change;
  }

  /** Hashes the state as of `changeOf`. A number counts as zero, the highest of all nodes, or lower. */
  stateOf(nodes: Nodes): number {
    let state = 0;
    for (const node of nodes) {
      if (node === undefined) continue;
      let hash = 1;
      for (let i = 0; i < node.leaves.length; i++) {
        const value = node.leaves[i]!;
        if (value === 0) continue;
        let rank = value < 0 ? value : HIGHEST;
        if (value > 0)
          for (const other of nodes) if (other && other.leaves[i]! > value) rank = LOWER;
        hash = (hash + mix(this.places[i]!.hash, rank)) | 0;
      }
      state = (state + mix(hash, 0)) & (STATE_HASHES - 1);
    }
    return state;
  }

  /** A string counts only at the top, where it usually names a role. Its hash is negative. */
  private flatten(value: unknown, place: Place | undefined, leaves: number[], depth: number): void {
    if (place === undefined) return;
    if (place.index === leaves.length) leaves.push(0);
    if (!value) return;
    if (typeof value === 'number') leaves[place.index] = value > 0 ? value : TRUTHY;
    else if (typeof value === 'string' && depth <= 1)
      leaves[place.index] = hashOf(0, value) | STRING_BITS;
    else if (typeof value !== 'object') leaves[place.index] = TRUTHY;
    else if (depth > DEPTH_MAX) return;
    else if (isArray(value)) {
      leaves[place.index] = value.length;
      if (value.length > 0)
        this.flatten(value[value.length - 1], this.child(place, ''), leaves, depth + 1);
    } else if (depth < DEPTH_MAX) {
      const fields = value as Record<string, unknown>;
      // A map or a set has only its size.
      if (typeof fields['size'] === 'number') leaves[place.index] = fields['size'];
      for (const key in fields)
        this.flatten(fields[key], this.child(place, key), leaves, depth + 1);
    }
  }

  private child({ children, hash }: Place, key: string): Place | undefined {
    let child = children.get(key);
    if (child !== undefined || this.places.length === PLACES_MAX) return child;
    child = { index: this.places.length, hash: hashOf(hash + 1, key), children: new Map() };
    this.places.push(child);
    children.set(key, child);
    return child;
  }
}

function hashOf(start: number, text: string): number {
  let hash = mix(start, 0);
  for (let i = 0; i < text.length; i++) hash = mix(hash, text.charCodeAt(i));
  return hash;
}

function mix(hash: number, value: number): number {
  const product = imul(hash + 1, 0x9e3779b1) ^ imul(value, 0x2c1b3c6d);
  return imul(product ^ (product >>> 15), 0x85ebca6b) >> 1;
}
