/**
 * Finds the faults that block no link, but may still make a live node look dead. Whether they do depends
 * on the protocol, so a wait watches the failure detectors for a time instead of predicting them.
 */

import { faultTimeline } from '../../analysis/state/fault-timeline';
import type { Application } from '../../application/application';
import { describeFault } from '../../explain/format/describe-fault';
import { parameterOf } from '../../membership/core/parameters';
import { protocolOf } from '../../membership/protocols';
import { noticeTicksOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import type { ResolvedFault } from '../../scenario/model/fault-plan';
import { typicalTicks } from '../../simulation/network/delay';

/** The share of a detector's timeout that a fault may use up, and still be mild. */
const MILD_SHARE = 1 / 3;
/** Less loss causes suspicions only by chance, which no wait can rule out. */
const SEVERE_LOSS = 0.9;

export class LastingFaults {
  /** The last tick in which a node suspected or removed a live member. */
  private lastDoubt = -1;
  /** The faults that had not ended after this number of steps. */
  private active = { steps: 0, faults: [] as ResolvedFault[] };

  constructor(private readonly application: Application) {
    const { kernel } = application;
    kernel.subscribe({
      kinds: ['suspected', 'removed'],
      on: ({ time, data: { member } }) => {
        if (kernel.isUp(member)) this.lastDoubt = time;
      },
    });
  }

  /** @param isLast whether the wait would otherwise give up, so that it omits its margin */
  *unproven(isLast: boolean): Generator<string> {
    const { now, scenario } = this.application;
    for (const step of this.inEffect()) {
      const timeout = this.timeoutTicks();
      if (!this.isSevere(step, timeout)) continue;
      // A probe may begin one timeout after the fault. Views that have changed once may keep changing.
      const due =
        this.lastDoubt < step.at
          ? step.at + (isLast ? 2 : 3) * timeout
          : this.lastDoubt + noticeTicksOf(scenario);
      if (now <= due)
        yield `a live node may yet be suspected: ${describeFault(step, scenario.tickMicros)}`;
    }
  }

  private inEffect(): readonly ResolvedFault[] {
    const { resolved } = this.application.faults;
    if (this.active.steps !== resolved.length) {
      const faults = faultTimeline(resolved).flatMap(({ step, endedBy }) => (endedBy ? [] : step));
      this.active = { steps: resolved.length, faults };
    }
    return this.active.faults;
  }

  /** Whether the membership protocol is a plug-in. */
  get isOfPlugin(): boolean {
    return pluginsIn(this.application.scenario.cluster).some(({ kind }) => kind === 'protocol');
  }

  /** Returns the silence after which a member is suspected, or an estimate if that is not fixed. */
  private timeoutTicks(): number {
    const { scenario } = this.application;
    const { membership } = scenario.cluster;
    const fixed =
      parameterOf(membership, 'probeIntervalTicks') ?? parameterOf(membership, 'failTicks');
    return this.isOfPlugin || fixed === undefined ? noticeTicksOf(scenario) / 3 : Number(fixed);
  }

  private isSevere(step: ResolvedFault, timeout: number): boolean {
    const { kernel, now, scenario } = this.application;
    const { membership, cpu } = scenario.cluster;
    const { sent, bytes } = kernel.net.counts;
    const perNodeAndTick = (total: number) => total / (now * scenario.cluster.nodes);
    if ('clock' in step) return Math.abs(step.driftPpm ?? 0) / 1_000_000 >= MILD_SHARE;
    if ('slow' in step)
      return perNodeAndTick(sent) * (cpu?.perMessageTicks ?? 0) * step.factor >= MILD_SHARE;
    if (!('link' in step)) return false;
    const { delay, bandwidth = Infinity, loss = 0 } = step.link;
    const { messages, operations } = step;
    const isOfProtocol = (kind: string) => protocolOf(membership).messages.has(kind);
    if (operations !== undefined || messages?.some(isOfProtocol) === false) return false;
    const delayShare = delay === undefined ? 0 : typicalTicks(delay) / timeout;
    const busyShare = (1_000 * perNodeAndTick(bytes)) / bandwidth;
    return delayShare + busyShare >= MILD_SHARE || (loss >= SEVERE_LOSS && loss < 1);
  }
}
