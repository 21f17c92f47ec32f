/** Exposes SWIM's member table through the `View` interface. */

import type { Address } from '../../../host/base/address';
import type { MemberState, View } from '../../core/membership';
import { isInView, type Members, stateOf } from './members';

/** Public state names, indexed by SWIM state: UNKNOWN, ALIVE, SUSPECT, DEAD, LEFT. */
const NAMES: readonly (MemberState | undefined)[] = [
  undefined,
  'alive',
  'suspected',
  'removed',
  'removed',
];

export class MemberView implements View {
  constructor(
    private readonly table: Members,
    private readonly probes?: { silenceOf(index: number): number },
    readonly isSpreading = false,
  ) {}

  get size(): number {
    return this.table.viewSize;
  }

  stateOf(member: Address): MemberState | undefined {
    return NAMES[stateOf(this.table, member)];
  }

  incarnationOf(member: Address): number {
    return this.table.incarnationAt(this.table.find(member));
  }

  silenceOf(member: Address): number {
    return this.probes?.silenceOf(this.table.find(member)) ?? 0;
  }

  *members(): Iterable<Address> {
    for (let index = 0; index < this.table.size; index++) {
      if (isInView(this.table.stateAt(index))) yield this.table.addressAt(index);
    }
  }

  /** Returns every known member, including removed ones, as plain data. */
  inspect(): unknown {
    const { table } = this;
    const rows = Array.from({ length: table.size }, (_, index) => ({
      member: table.addressAt(index),
      state: NAMES[table.stateAt(index)],
      incarnation: table.incarnationAt(index),
    }));
    return rows.filter(({ state }) => state !== undefined);
  }
}
