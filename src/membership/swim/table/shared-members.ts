/**
 * Stores the member tables of many simulated nodes without duplication. Each member has a default
 * state that all nodes see. If some nodes see a different state or incarnation, it is stored once
 * as an override, called a fact, with a bitmap of the nodes that hold it. A fact becomes the new
 * default once all live nodes hold it, and is freed when no node holds it. Sharing only saves
 * memory: each node still sees exactly the updates that it has received.
 */

import type { Address } from '../../../host/base/address';
import { AddressIndex } from './address-index';
import type { MemberStore } from './member-store';
import { ALIVE, isInView, type Members, UNKNOWN } from './members';
import { writeUpdate } from './updates';

const NO_INDEX = -1;
const NO_FACT = -1;
const BITS = 32;
/**
 * The number of 32-bit words that each node occupies in one page of the bitmaps. A node's words are
 * stored together, because it usually reads many of them in a row.
 */
const PAGE_WORDS = 8;
const PAGE_FACTS = PAGE_WORDS * BITS;
/**
 * The size of a member's record in 32-bit words. The record holds the member's default state and
 * incarnation, the first override of that default, and the number of nodes that do not know the
 * member.
 */
const MEMBER_WORDS = 4;
const STATE = 0;
const INCARNATION = 1;
const FIRST_FACT = 2;
const UNKNOWN_TO = 3;
/**
 * The size in 32-bit words of a fact, which overrides a member's default state for some nodes. It
 * holds the member's index, state and incarnation, a link to the member's next fact, and the number
 * of nodes that it applies to.
 */
const FACT_WORDS = 5;
const FACT_MEMBER = 0;
const FACT_STATE = 1;
const FACT_INCARNATION = 2;
const NEXT = 3;
const HOLDERS = 4;

export class SharedMembers implements MemberStore {
  /** The number of facts (overrides of a member's default state) that at least one node holds. */
  facts = 0;
  readonly directory = new AddressIndex();
  private members = new Int32Array(0);
  private fact = new Int32Array(0);
  /** The indices of freed records in the `fact` array, which can be reused. */
  private readonly free: number[] = [];
  /**
   * Bitmaps that record which nodes hold each fact (an override of a member's default state). Each
   * page covers 256 facts and has PAGE_WORDS words per node.
   */
  private pages: Int32Array[] = [];
  /** Each node's membership view, indexed by the node's row number; undefined while it is down. */
  private readonly views: (SharedView | undefined)[] = [];
  /** The number of running nodes, plus nodes that will start with a full view. */
  private live = 0;
  private rows = 0;

  /** @param converged nodes that start with each other already in their views */
  constructor(private readonly converged: readonly Address[] = []) {
    for (const address of converged) {
      const index = this.intern(address);
      this.members[index * MEMBER_WORDS + STATE] = ALIVE;
    }
    this.live = converged.length;
    this.rows = converged.length;
  }

  firstView(node: Address): Members {
    const row = this.directory.find(node);
    const count = this.converged.length;
    if (row < 0 || row >= count) return this.newView(node);
    return this.registerView(new SharedView(this, row, count, count));
  }

  newView(node: Address): Members {
    const row = this.intern(node);
    this.live++;
    if (row >= this.rows) this.addRows(row + 1);
    const view = this.registerView(new SharedView(this, row, 0, 0));
    for (let index = 0; index < this.directory.size; index++) {
      const member = index * MEMBER_WORDS;
      if (this.members[member + STATE] === UNKNOWN) continue;
      view.markUnknown(index);
      this.members[member + UNKNOWN_TO]!++;
    }
    return view;
  }

  /** Discards the view of a node that went down, and frees the memory that only it was using. */
  discardView(node: Address): void {
    const row = this.directory.find(node);
    const view = this.views[row];
    if (view === undefined) return;
    this.views[row] = undefined;
    this.live--;
    for (let index = 0; index < view.unknownBound; index++) {
      if (view.isUnknown(index)) this.members[index * MEMBER_WORDS + UNKNOWN_TO]!--;
    }
    for (let fact = 0; fact < this.pages.length * PAGE_FACTS; fact++) {
      if (this.isHeld(fact, row)) this.releaseFact(fact, row);
    }
    for (let fact = 0; fact < this.pages.length * PAGE_FACTS; fact++) this.promoteIfUnanimous(fact);
  }

  stateFor(row: number, index: number): number {
    const fact = this.heldFact(row, index);
    return fact < 0
      ? this.members[index * MEMBER_WORDS + STATE]!
      : this.fact[fact * FACT_WORDS + FACT_STATE]!;
  }

  incarnationFor(row: number, index: number): number {
    const fact = this.heldFact(row, index);
    return fact < 0
      ? this.members[index * MEMBER_WORDS + INCARNATION]!
      : this.fact[fact * FACT_WORDS + FACT_INCARNATION]!;
  }

  writeFor(row: number, index: number, accuser: Address, words: Int32Array, to: number): number {
    const found = this.heldFact(row, index);
    const isBase = found < 0;
    const at = isBase ? index * MEMBER_WORDS : found * FACT_WORDS;
    const state = isBase ? this.members[at + STATE]! : this.fact[at + FACT_STATE]!;
    const incarnation = isBase
      ? this.members[at + INCARNATION]!
      : this.fact[at + FACT_INCARNATION]!;
    if (state === UNKNOWN) return UNKNOWN;
    writeUpdate(words, to, {
      state,
      member: this.directory.addressOf(index),
      incarnation,
      accuser,
    });
    return state;
  }

  /** Returns the index of an address, allocating its member record if needed. */
  intern(address: Address): number {
    const index = this.directory.intern(address);
    const words = this.directory.size * MEMBER_WORDS;
    if (words > this.members.length) this.addMembers(index);
    return index;
  }

  /**
   * Sets a member's state and incarnation in the view of the node at `row`.
   * @param isLearned whether that node did not know the member until now
   */
  set(row: number, index: number, state: number, incarnation: number, isLearned: boolean): void {
    const { members } = this;
    const member = index * MEMBER_WORDS;
    if (isLearned) members[member + UNKNOWN_TO]!--;
    const before = this.heldFact(row, index);
    const fact = this.findOrCreateFact(index, state, incarnation);
    if (fact === before) return;
    if (before >= 0) this.releaseFact(before, row);
    if (fact < 0) return;
    this.pages[pageOf(fact)]![wordOf(fact, row)]! |= 1 << (fact & 31);
    this.fact[fact * FACT_WORDS + HOLDERS]!++;
    this.promoteIfUnanimous(fact);
  }

  coversFor(row: number, index: number, state: number, incarnation: number): boolean {
    const found = this.heldFact(row, index);
    const isBase = found < 0;
    const at = isBase ? index * MEMBER_WORDS : found * FACT_WORDS;
    const known = isBase ? this.members[at + INCARNATION]! : this.fact[at + FACT_INCARNATION]!;
    if (known !== incarnation) return known > incarnation;
    return (isBase ? this.members[at + STATE]! : this.fact[at + FACT_STATE]!) >= state;
  }

  private registerView(view: SharedView): SharedView {
    this.views[view.row] = view;
    return view;
  }

  /**
   * Returns the fact that overrides a member's default state in one node's view, or NO_FACT if the
   * node sees the default.
   */
  private heldFact(row: number, index: number): number {
    let fact = this.members[index * MEMBER_WORDS + FIRST_FACT]!;
    while (fact >= 0 && !this.isHeld(fact, row)) fact = this.fact[fact * FACT_WORDS + NEXT]!;
    return fact;
  }

  private isHeld(fact: number, row: number): boolean {
    return (this.pages[pageOf(fact)]![wordOf(fact, row)]! & (1 << (fact & 31))) !== 0;
  }

  /**
   * Finds or creates the fact (override) that gives a member this state and incarnation. Returns
   * NO_FACT if they equal the member's default.
   */
  private findOrCreateFact(index: number, state: number, incarnation: number): number {
    const { members, fact } = this;
    const member = index * MEMBER_WORDS;
    if (members[member + STATE] === state && members[member + INCARNATION] === incarnation) {
      return NO_FACT;
    }
    let found = members[member + FIRST_FACT]!;
    for (; found >= 0; found = fact[found * FACT_WORDS + NEXT]!) {
      const at = found * FACT_WORDS;
      if (fact[at + FACT_STATE] === state && fact[at + FACT_INCARNATION] === incarnation)
        return found;
    }
    return this.newFact(index, state, incarnation);
  }

  private newFact(index: number, state: number, incarnation: number): number {
    if (this.free.length === 0) this.addPage();
    const fact = this.free.pop()!;
    const first = index * MEMBER_WORDS + FIRST_FACT;
    this.fact.set([index, state, incarnation, this.members[first]!, 0], fact * FACT_WORDS);
    this.members[first] = fact;
    this.facts++;
    return fact;
  }

  /**
   * Removes a fact (a member state override) from one node's view, and frees it if no other node
   * holds it.
   */
  private releaseFact(fact: number, row: number): void {
    this.pages[pageOf(fact)]![wordOf(fact, row)]! &= ~(1 << (fact & 31));
    const holders = --this.fact[fact * FACT_WORDS + HOLDERS]!;
    if (holders === 0) this.freeFact(fact);
  }

  /**
   * Makes a fact (a per-node override of a member's state) the default for all nodes, once it
   * applies to every node that knows the member.
   */
  private promoteIfUnanimous(fact: number): void {
    const at = fact * FACT_WORDS;
    const holders = this.fact[at + HOLDERS]!;
    const member = this.fact[at + FACT_MEMBER]! * MEMBER_WORDS;
    if (holders === 0 || holders < this.live - this.members[member + UNKNOWN_TO]!) return;
    this.members[member + STATE] = this.fact[at + FACT_STATE]!;
    this.members[member + INCARNATION] = this.fact[at + FACT_INCARNATION]!;
    const page = this.pages[pageOf(fact)]!;
    const others = ~(1 << (fact & 31));
    for (let word = wordOf(fact, 0); word < page.length; word += PAGE_WORDS) page[word]! &= others;
    this.freeFact(fact);
  }

  /** Frees a fact (a per-node override of a member's state) that no node uses any more. */
  private freeFact(fact: number): void {
    const at = fact * FACT_WORDS;
    const first = this.fact[at + FACT_MEMBER]! * MEMBER_WORDS + FIRST_FACT;
    const next = this.fact[at + NEXT]!;
    let before = this.members[first]!;
    if (before === fact) this.members[first] = next;
    else {
      while (this.fact[before * FACT_WORDS + NEXT] !== fact) {
        before = this.fact[before * FACT_WORDS + NEXT]!;
      }
      this.fact[before * FACT_WORDS + NEXT] = next;
    }
    this.fact[at + HOLDERS] = 0;
    this.facts--;
    if (this.facts === 0) {
      this.free.length = 0;
      this.pages = [];
    } else this.free.push(fact);
  }

  private addPage(): void {
    const first = this.pages.length * PAGE_FACTS;
    this.pages.push(new Int32Array(this.rows * PAGE_WORDS));
    const words = (first + PAGE_FACTS) * FACT_WORDS;
    if (words > this.fact.length)
      this.fact = growArray(this.fact, Math.max(words, 2 * this.fact.length));
    for (let fact = first + PAGE_FACTS - 1; fact >= first; fact--) this.free.push(fact);
  }

  private addRows(least: number): void {
    this.rows = Math.max(least, 2 * this.rows);
    this.pages = this.pages.map((page) => growArray(page, this.rows * PAGE_WORDS));
  }

  private addMembers(index: number): void {
    const count = Math.max(index + 1, Math.ceil(this.members.length / MEMBER_WORDS) * 2, 8);
    const first = this.members.length / MEMBER_WORDS;
    this.members = growArray(this.members, count * MEMBER_WORDS);
    for (let i = first; i < count; i++) this.members[i * MEMBER_WORDS + FIRST_FACT] = NO_FACT;
  }
}

/**
 * Returns the index of the bitmap page that records which nodes a fact (an override of a member's
 * state) applies to.
 */
function pageOf(fact: number): number {
  return (fact / PAGE_FACTS) | 0;
}

function wordOf(fact: number, row: number): number {
  return row * PAGE_WORDS + ((fact >>> 5) & (PAGE_WORDS - 1));
}

function growArray(words: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(length);
  larger.set(words);
  return larger;
}

/** One node's member table, backed by the storage that all simulated nodes share. */
class SharedView implements Members {
  /** Bitmap of members that are in the shared table but unknown to this node. */
  private unknown: Int32Array | undefined;
  private unknownCount = 0;

  constructor(
    private readonly shared: SharedMembers,
    readonly row: number,
    public size: number,
    public viewSize: number,
  ) {}

  /** Exclusive upper bound on the indices in the `unknown` bitmap. */
  get unknownBound(): number {
    return this.unknown === undefined ? 0 : this.unknown.length * BITS;
  }

  isUnknown(index: number): boolean {
    const { unknown } = this;
    return unknown !== undefined && ((unknown[index >> 5] ?? 0) & (1 << (index & 31))) !== 0;
  }

  /** Marks a member of the shared table as unknown to this node. */
  markUnknown(index: number): void {
    this.unknown ??= new Int32Array(Math.ceil(this.shared.directory.size / BITS));
    this.unknown[index >> 5]! |= 1 << (index & 31);
    this.unknownCount++;
  }

  find(address: Address): number {
    const index = this.shared.directory.find(address);
    return index < 0 || this.stateAt(index) === UNKNOWN ? NO_INDEX : index;
  }

  add(address: Address, incarnation: number): number {
    const index = this.shared.intern(address);
    this.size = Math.max(this.size, index + 1);
    this.set(index, ALIVE, incarnation);
    return index;
  }

  addressAt(index: number): Address {
    return this.shared.directory.addressOf(index);
  }

  stateAt(index: number): number {
    return this.isUnknown(index) ? UNKNOWN : this.shared.stateFor(this.row, index);
  }

  incarnationAt(index: number): number {
    return this.isUnknown(index) ? 0 : this.shared.incarnationFor(this.row, index);
  }

  write(index: number, accuser: Address, words: Int32Array, at: number): number {
    if (this.isUnknown(index)) return UNKNOWN;
    return this.shared.writeFor(this.row, index, accuser, words, at);
  }

  covers(address: Address, state: number, incarnation: number): boolean {
    const index = this.shared.directory.find(address);
    if (index < 0 || this.isUnknown(index)) return false;
    return this.shared.coversFor(this.row, index, state, incarnation);
  }

  set(index: number, state: number, incarnation: number): void {
    this.viewSize += Number(isInView(state)) - Number(isInView(this.stateAt(index)));
    const isLearned = this.isUnknown(index);
    if (isLearned) this.markKnown(index);
    this.shared.set(this.row, index, state, incarnation, isLearned);
  }

  private markKnown(index: number): void {
    this.unknown![index >> 5]! &= ~(1 << (index & 31));
    if (--this.unknownCount === 0) this.unknown = undefined;
  }
}
