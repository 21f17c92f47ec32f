/** Follows each requested ring change until the ring includes it or a node rejects it. */

import type { ForceCommand, RingCommand } from '../../../hash-table/ring/consensus/ring-messages';
import { canonicalJson } from '../../../history/canonical-json';
import type { Address } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';
import { type ActionWith, hasEffect } from '../../../scenario/model/fault-traits';
import { decisionsBetween } from '../../state/ring-progress';
import type { Moment } from '../last-fault';
import { type AdoptedRing, INITIAL_RING } from './adopted-ring';

type Command = RingCommand | ForceCommand;

interface Receipt extends Moment {
  readonly command: Command;
  readonly node: Address;
  /** False once the node may have dropped the command as redundant. */
  isOpen: boolean;
  /** When the node rejected the command, or decided it in an epoch that no node has reported. */
  answer?: Moment;
}

export interface RingRequest {
  readonly at: number;
  readonly isRemoval: boolean;
  readonly members: readonly Address[];
  /** When the change was accepted or rejected, perhaps in answer to a repetition of the request. */
  readonly outcome: Moment | undefined;
  /** Where the command is still queued. A request with neither an outcome nor this is lost. */
  readonly queued: Receipt | undefined;
  readonly by: Address | undefined;
}

export class RingRequests {
  /** The first adoption of each ring that was then the newest. */
  private readonly history = [{ ring: INITIAL_RING, time: 0, event: 0 }];
  private receipts: Receipt[] = [];

  constructor(private readonly initialOwners: readonly Address[]) {}

  get newest(): Moment & { readonly ring: AdoptedRing } {
    return this.history.at(-1)!;
  }

  onCommand({ id, node, time }: EventView, command: Command, own: AdoptedRing): void {
    const isOpen = ![own, this.newest.ring].some((ring) => this.seemsRedundant(ring, command));
    // A node keeps only its latest forced removal.
    if (command.kind === 'forceRemove')
      this.receipts = this.receipts.filter(
        (each) => each.node !== node || each.command.kind !== 'forceRemove' || each.answer,
      );
    this.receipts.push({ command, node, time, event: id, isOpen });
  }

  onRingChanged({ id, time, data: ring }: EventView<'ringChanged'>): void {
    const unreported = decisionsBetween(this.newest.ring.epoch, ring.epoch);
    if (unreported > 0) {
      const queued = this.waitingAt(ring.coordinator).filter(({ isOpen }) => isOpen);
      for (const each of queued.slice(0, unreported)) each.answer = { time, event: id };
    }
    for (const each of this.receipts) each.isOpen &&= !this.seemsRedundant(ring, each.command);
    if (ring.epoch > this.newest.ring.epoch) this.history.push({ ring, time, event: id });
  }

  /** A rejection answers one command, and a node takes its commands in order. */
  onRejected({ id, node, time, data }: EventView<'moveRefused'>): void {
    const waiting = this.waitingAt(node).filter(({ command }) => mayReject(data, command));
    const answered = waiting.find(({ isOpen }) => isOpen) ?? waiting[0];
    if (answered !== undefined) answered.answer = { time, event: id };
  }

  /** A node keeps commands only in memory. */
  onDown(node: Address): void {
    this.receipts = this.receipts.filter((each) => each.node !== node || each.answer);
  }

  /** Returns what became of the requests among the executed fault steps. */
  among(steps: readonly ResolvedFault[]): RingRequest[] {
    const requested = steps.filter((step) => hasEffect(step, 'ring'));
    return requested.map((step) => {
      const { at, by } = step;
      const command = commandOf(step);
      const receipts = this.receipts.filter(
        (each) => each.time >= at && canonicalJson(each.command) === canonicalJson(command),
      );
      const acceptance = this.acceptanceOf(command, at);
      const [outcome] = [acceptance, ...receipts.map(({ answer }) => answer)]
        .filter((each) => each !== undefined)
        .sort((a, b) => a.event - b.event);
      const queued = outcome === undefined ? receipts.find(({ isOpen }) => isOpen) : undefined;
      return {
        at,
        by,
        isRemoval: isRemoval(command),
        members: membersOf(command),
        outcome,
        queued,
      };
    });
  }

  isOwner({ added, taken }: AdoptedRing, node: Address): boolean {
    return added.includes(node) || (this.initialOwners.includes(node) && !taken.includes(node));
  }

  private waitingAt(node: Address): Receipt[] {
    return this.receipts
      .filter((each) => each.node === node)
      .filter((each) => (each.answer ?? this.acceptanceOf(each.command, each.time)) === undefined);
  }

  private acceptanceOf(command: Command, since: number): Moment | undefined {
    return this.history.find(
      ({ ring }, i, all) => (all[i + 1]?.time ?? Infinity) >= since && this.includes(ring, command),
    );
  }

  /** Whether the change that a command asks for is queued, in progress or complete. */
  private includes(ring: AdoptedRing, command: Command): boolean {
    const willOwn = (node: Address) =>
      this.isOwner(ring, node) !== ring.moving.includes(node) &&
      !ring.replacing.some(({ of }) => of === node);
    if (command.kind === 'replaceOwner' && willOwn(command.replaced)) return false;
    return membersOf(command).every((node) => willOwn(node) !== isRemoval(command));
  }

  private seemsRedundant(ring: AdoptedRing, command: Command): boolean {
    return membersOf(command).every(
      (node) => ring.moving.includes(node) || this.isOwner(ring, node) !== isRemoval(command),
    );
  }
}

function commandOf(step: Extract<ResolvedFault, ActionWith<'ring'>>): Command {
  if ('removeOwner' in step) return { kind: 'removeOwner', member: step.removeOwner };
  if ('forceRemove' in step)
    return {
      kind: 'forceRemove',
      members: 'nodes' in step.forceRemove ? step.forceRemove.nodes : [],
    };
  const { addOwner: member, replaces: replaced } = step;
  return replaced === undefined
    ? { kind: 'addOwner', member }
    : { kind: 'replaceOwner', member, replaced };
}

function membersOf(command: Command): readonly Address[] {
  return command.kind === 'forceRemove' ? command.members : [command.member];
}

function isRemoval({ kind }: Command): boolean {
  return kind === 'removeOwner' || kind === 'forceRemove';
}

/** A rejection does not identify its command, but its reason tells what was asked of the member. */
function mayReject(
  { member, reason }: EventView<'moveRefused'>['data'],
  command: Command,
): boolean {
  const isNamed = membersOf(command).includes(member);
  switch (reason) {
    case 'it is up':
    case 'it is down and was not named':
    case 'it did not agree in time':
      return command.kind === 'forceRemove';
    case 'it is on the ring':
    case 'it was down for too long':
      return isNamed && !isRemoval(command);
    case 'it is not on the ring':
    case 'it is already leaving':
      return command.kind === 'replaceOwner'
        ? command.replaced === member
        : isNamed && isRemoval(command);
    case 'too few owners would be left':
      return isNamed && isRemoval(command);
    default:
      return isNamed && command.kind !== 'forceRemove';
  }
}
