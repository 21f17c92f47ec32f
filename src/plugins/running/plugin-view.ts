/** The membership view that ringsim keeps for a plug-in. */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { firstIncarnationOfBoot } from '../../membership/core/incarnations';
import type { MembershipListener, MemberState, View } from '../../membership/core/membership';
import { describe } from './field-types';

const STATES = ['alive', 'suspected', 'removed', 'left'];

export class PluginView implements View {
  /** False until the protocol starts, which can be after the creation of a store. */
  private hasSelf = false;
  /** The other members. Many plug-ins never add one, so both maps are created on first use. */
  private current: Map<Address, MemberState> | undefined;
  /** Includes former members. */
  private incarnations: Map<Address, number> | undefined;

  constructor(
    private readonly host: Host,
    private readonly listener?: MembershipListener,
  ) {}

  get size(): number {
    return Number(this.hasSelf) + (this.current?.size ?? 0);
  }

  members(): Address[] {
    return [...(this.hasSelf ? [this.host.self] : []), ...(this.current?.keys() ?? [])];
  }

  stateOf(member: Address): MemberState | undefined {
    if (member === this.host.self && this.hasSelf) return 'alive';
    return this.current?.get(member) ?? (this.incarnations?.has(member) ? 'removed' : undefined);
  }

  incarnationOf(member: Address): number {
    const { host } = this;
    return member === host.self
      ? firstIncarnationOfBoot(host.boot)
      : this.incarnations!.get(member)!;
  }

  addSelf(): void {
    this.add('joined', this.host.self, firstIncarnationOfBoot(this.host.boot));
  }

  /** Reports the difference between a member's state and its previous one. */
  update(member: Address, state: MemberState | 'left', incarnation?: number): void {
    if (!STATES.includes(state))
      throw new TypeError(`updateView needs one of ${STATES.join(', ')}, not ${describe(state)}`);
    if (!Number.isInteger(member) || member < 1 || !Number.isInteger(incarnation ?? 0))
      throw new TypeError('updateView needs an address and, optionally, an integer incarnation');
    if (member === this.host.self) return;
    const before = this.current?.get(member);
    const known = this.incarnations?.get(member) ?? -1;
    if (before === undefined) {
      if (state === 'alive') this.add('joined', member, incarnation ?? known + 1);
    } else if (state === 'removed' || state === 'left') {
      this.current!.delete(member);
      this.host.record({ kind: state, member, incarnation: known });
      this.listener?.[state](member);
    } else {
      if (state !== before) this.mark(member, state);
      if (state === 'alive' && (incarnation ?? known) > known)
        this.add('returned', member, incarnation!);
    }
  }

  private mark(member: Address, state: 'alive' | 'suspected'): void {
    const kind = state === 'alive' ? 'aliveAgain' : state;
    this.current!.set(member, state);
    this.host.record({ kind, member });
    this.listener?.[kind](member);
  }

  private add(kind: 'joined' | 'returned', member: Address, incarnation: number): void {
    if (member === this.host.self) this.hasSelf = true;
    else {
      (this.current ??= new Map()).set(member, 'alive');
      (this.incarnations ??= new Map()).set(member, incarnation);
    }
    this.host.record({ kind, member, incarnation });
    this.listener?.[kind](member, incarnation);
  }
}
