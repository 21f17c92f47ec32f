/** The check `conforms`: one of the rules that only the conformance cases apply to a protocol. */

import type { RunRecord } from '../../../history/run';
import { nothingToCheck, type RawVerdict } from '../../../history/verdict';
import type { CheckOptions } from '../../../scenario/generated/validators';
import type { Scenario } from '../../../scenario/model/scenario';
import { mergeTicksOf, settleTicksOf } from '../../measures/settle-time';
import { newsTicksOf } from '../../state/restart-races';
import { LastFault } from '../last-fault';
import type { ViewTracker } from '../membership/view-tracker';
import type { SinkRegistry } from '../sink-registry';
import {
  checkRestartsKnown,
  checkSelfJoined,
  StaysRemoved,
  Unsuspected,
} from './incarnation-checks';
import { QuietTraffic } from './quiet-traffic';
import { KeptOnReturn, SuspicionsEnd } from './recovery-checks';

type Options = CheckOptions['conforms'];
type Evaluate = (run: RunRecord, now: number) => RawVerdict;

const CHECK = 'conforms';
/** How to fix a protocol that breaks each rule. */
const FIXES: Readonly<Record<Options['rule'], string>> = {
  selfJoined: 'Add each node to its own view when it starts',
  presentLives: 'Raise the incarnation in each boot, and pass a higher one to host.updateView',
  unsuspected: "Notify the peers in onLeave(), so that they pass 'left' to host.updateView",
  keptOnReturn: 'Let a new boot or a refutation override all that peers knew about the node',
  staysRemoved: 'Remember a removed member for as long as gossip about it may circulate',
  suspicionsEnd: "Pass 'alive' to host.updateView when a suspected member answers",
  quietTraffic: 'Look for a timer, a loop or a list that each failure or rejoin adds to',
};

export function conforms(
  sinks: SinkRegistry,
  scenario: Scenario,
  views: ViewTracker,
  options: Options,
): Evaluate {
  const evaluate = evaluatorOf(sinks, scenario, views, options);
  return (run, now) => {
    const found = { ...evaluate(run, now), check: CHECK };
    if (found.verdict === 'fail')
      return { ...found, reason: `${found.reason}. ${FIXES[options.rule]}` };
    return views.hasSeenPeer ? found : nothingToCheck(CHECK, 'views with other nodes to check');
  };
}

function evaluatorOf(
  sinks: SinkRegistry,
  scenario: Scenario,
  views: ViewTracker,
  { rule, node, atMost = 0 }: Options,
): Evaluate {
  const { durationTicks, tickMicros } = scenario;
  const settleTicks = settleTicksOf(scenario) + mergeTicksOf(scenario);
  switch (rule) {
    case 'selfJoined':
      return () => checkSelfJoined(views);
    case 'presentLives': {
      const faults = sinks.of(LastFault);
      return (run, now) => checkRestartsKnown(views, now, faults.timeIn(run) + settleTicks + 1);
    }
    case 'unsuspected':
      return verdictOf(sinks.add(new Unsuspected(node!)));
    case 'keptOnReturn': {
      // If one success is enough, the time need not cover the slowest news.
      const newsTicks = newsTicksOf(settleTicksOf(scenario)) / (atMost > 0 ? 2 : 1);
      return verdictOf(sinks.add(new KeptOnReturn(node!, newsTicks, atMost, tickMicros)));
    }
    case 'staysRemoved':
      return verdictOf(sinks.add(new StaysRemoved()));
    case 'suspicionsEnd': {
      const suspicions = sinks.add(new SuspicionsEnd(tickMicros));
      return (_run, now) => suspicions.verdict(now - settleTicks);
    }
    case 'quietTraffic': {
      const faults = sinks.of(LastFault);
      const traffic = sinks.add(new QuietTraffic(settleTicks, durationTicks, tickMicros));
      return (run, now) => traffic.verdict(faults.timeIn(run), now);
    }
  }
}

function verdictOf(check: { verdict(): RawVerdict }): Evaluate {
  return () => check.verdict();
}
