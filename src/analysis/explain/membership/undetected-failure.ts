/** Explains why a failed node is still in an observer's view at the end of the run. */

import type { LifecycleEvent } from '../../../history/event';
import type { EventView } from '../../../node/base/events';
import { parseAddress } from '../../../node/base/address';
import { LivenessTracker } from './heartbeat-timeout';
import { probeSections } from './swim-suspicion';
import type { EventAnalysis, Explainer, ExplainContext } from '../types';
import type { DetectorTraits } from './detector-traits';
import { SuspicionTracker } from './suspicion-tracker';
import { timeOf } from '../format/times';
import { describeEventWithTime } from '../format/describe-event';

export class UndetectedFailureExplainer implements Explainer {
  private readonly liveness: LivenessTracker;
  /** Tracks suspicions of the failed node; undefined unless the protocol is SWIM-style. */
  private readonly suspicions: SuspicionTracker | undefined;

  /** @param event the event in which the member went down */
  constructor(
    private readonly event: LifecycleEvent,
    private readonly observer: string,
    words: DetectorTraits,
  ) {
    this.liveness = new LivenessTracker(observer, event.node, event.time, words);
    if (words.usesRefutation) {
      this.suspicions = new SuspicionTracker(parseAddress(observer)!, parseAddress(event.node)!);
    }
  }

  on(event: EventView, sendOrder: () => number): void {
    this.liveness.on(event, sendOrder);
    this.suspicions?.on(event, sendOrder);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { observer, event, liveness } = this;
    const noticed = liveness.statusChanges.at(-1);
    const end = timeOf(context.scenario.durationTicks, context);
    const words = noticed === undefined ? '' : `: ${describeEventWithTime(noticed, context)}`;
    const what =
      noticed === undefined
        ? `${observer}'s failure detector had not yet timed out`
        : noticed.kind === 'suspected'
          ? `The removal timeout had not yet expired${words}`
          : `${observer} saw a sign of life after the failure${words}`;
    const report = liveness.report(context);
    const first = this.suspicions?.firstAccuser;
    return {
      ...report,
      parts: [
        ...report.parts,
        ...probeSections(first, first?.event.node === observer, event.node, context),
      ],
      why: `When the run ended at ${end}, ${event.node} was still in ${observer}'s view. ${what}.`,
    };
  }
}
