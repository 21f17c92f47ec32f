/** Records the network's decisions about one message. */

import type { DropReason } from '../../../host/base/events';
import type { Place, Transit, Wait } from '../../../host/base/transit';
import type { LinkSettings } from '../links';
import type { HostWaits } from './host-waits';

/** Returns the rules that give a setting of the message's link its current value, latest first. */
export type RulesOf = (setting: keyof LinkSettings) => readonly { readonly step?: string }[];

export class MessageTransit implements Transit {
  limit: number | undefined;
  transmission: Transit['transmission'];
  private lossSteps: readonly string[] = [];
  /** The waits on the link, of the copy that arrives first. */
  private readonly waits: Wait[] = [];
  /** When the second copy of a duplicated message arrives. */
  private copyArrival: number | undefined;

  /** @param boot the boot of the receiver to which the message is sent */
  constructor(
    private readonly sentAt: number,
    private readonly sender: HostWaits,
    private readonly receiver: HostWaits,
    private readonly boot: number,
    private readonly rulesOf: RulesOf,
  ) {}

  waitsUntil(tick: number): Wait[] {
    const onLink = this.waits
      .filter(({ from }) => from <= tick)
      .map((wait) =>
        wait.place === 'hold' && wait.until > tick ? { ...wait, until: tick } : wait,
      );
    const atHost = this.receiver.mailboxWaits(this.end, tick);
    const { copyArrival = Infinity } = this;
    // A first copy that nothing kept waiting was dropped, so the second one counts.
    if (copyArrival > tick || !atHost.some(({ place }) => place === 'schedule'))
      return [...onLink, ...atHost];
    const last = { ...onLink.pop()!, until: copyArrival };
    return [...onLink, last, ...this.receiver.mailboxWaits(copyArrival, tick)];
  }

  stepsBehind(fate: 'lost' | DropReason, tick: number): readonly string[] {
    const { receiver, boot } = this;
    if (fate === 'mailbox full' || fate === 'queue full')
      return receiver.mailboxWaits(tick - 1, tick)[0]!.steps;
    if (fate === 'nobody there') return receiver.exits.has(boot) ? [receiver.exits.get(boot)!] : [];
    // A sender that loses power drops the messages that a cut was holding.
    return this.end === Infinity ? this.waits.at(-1)!.steps : this.lossSteps;
  }

  diskWaits(from: number, until: number): Wait[] {
    return this.receiver.diskWaits(from, until);
  }

  loseTo(step: string | undefined): void {
    this.lossSteps = step === undefined ? [] : [step];
  }

  discard(setting: 'cut' | 'loss' | 'capacity', link: LinkSettings): void {
    this.lossSteps = this.stepsOf(setting);
    if (setting !== 'cut') this.limit = link[setting];
  }

  /** Begins a hold, or continues one under the current rules. */
  hold(now: number): void {
    const steps = [...this.stepsOf('hold'), ...this.stepsOf('cut')];
    if (this.end === Infinity && this.waits.at(-1)!.steps.join() === steps.join()) return;
    this.release(now);
    this.waits.push({ place: 'hold', from: now, until: Infinity, steps });
  }

  /** Records the sending on a limited link, which follows that of the sender's earlier messages. */
  transmit(until: number, ticks: number): void {
    this.transmission = { until, ticks };
    this.sender.link.add(Math.floor(until - ticks), Math.floor(until), this.stepsOf('bandwidth'));
  }

  /**
   * Records the departure. Each number is the ticks from now until the end of a stage.
   * @param arrivals after the latency, the second latency of a reordered message, and any wait for
   * the link's order
   */
  depart(now: number, sendTicks: number, arrivals: readonly [number, number, number]): void {
    this.release(now);
    this.waits.push(...this.sender.link.between(now, now + sendTicks));
    const [rule] = this.rulesOf('delay');
    const place = rule !== undefined && rule.step === undefined ? 'zone latency' : 'latency';
    const [delayed, reordered, ordered] = arrivals;
    const delaying = this.stepsOf('delay');
    this.extend(place, now + delayed, delaying);
    if (reordered > delayed)
      this.extend(place, now + reordered, [...this.stepsOf('reorder'), ...delaying]);
    this.extend('order', now + ordered, []);
  }

  /** Records when a second copy arrives. It has a latency of its own, so it may be the first. */
  duplicate(arrival: number): void {
    const { waits, end } = this;
    this.copyArrival = Math.max(arrival, end);
    while (waits.length > 0 && waits.at(-1)!.from >= arrival) waits.pop();
    if (this.end > arrival) waits.push({ ...waits.pop()!, until: arrival });
  }

  private get end(): number {
    return this.waits.at(-1)?.until ?? this.sentAt;
  }

  private extend(place: Place, until: number, steps: readonly string[]): void {
    if (until > this.end) this.waits.push({ place, from: this.end, until, steps });
  }

  private release(now: number): void {
    if (this.end === Infinity) this.waits.push({ ...this.waits.pop()!, until: now });
  }

  private stepsOf(setting: keyof LinkSettings): string[] {
    return this.rulesOf(setting).flatMap(({ step }) => step ?? []);
  }
}
