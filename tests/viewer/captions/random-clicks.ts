/** Clicks the playground's buttons at random, and returns the scenario that they have written. */

import { allNodes } from '../../../src/host/base/address';
import { RandomRoot } from '../../../src/simulation/random';
import { faultBands } from '../../../src/viewer/data/fault-bands';
import { type Action, type Cut, cutsOf } from '../../../src/viewer/playground/action';
import { createApplication } from '../../../src/application/create-application';
import { scenarioOf } from '../../support/yaml-files';
import { act } from '../playground/act';

const CLICKS = 14;
const KEYS = ['mango', 'plum', 'pear'];
/** The ticks between clicks: at once, during an operation, or after a timeout. */
const GAPS = [1, 1, 200, 700, 2500, 8000, -300, -4000];

export function clickAtRandom(start: string, seed: string): string {
  const random = new RandomRoot(seed).stream('clicks');
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)]!;
  let text = start;
  let at = random.integer(3000, 9000);
  for (let click = 0; click < CLICKS; click++) {
    const scenario = scenarioOf(text);
    at = Math.min(Math.max(2000, at + pick(GAPS)), scenario.durationTicks);
    const application = createApplication(scenario, '1');
    application.advanceTo(at - 1);
    const nodes = allNodes(scenario.cluster.nodes);
    // The introducer is the node whose absence has the most consequences.
    const node = pick([1, ...nodes]);
    const isUp = application.kernel.isUp(node);
    const isPaused = isUp && application.kernel.isPaused(node);
    const cuts = faultBands(application.run().plan.faults, scenario).filter(
      (band): band is Cut & typeof band => band.sides !== undefined && at - 1 < band.to,
    );
    const cut = cutsOf(node, cuts, at).length > 0 ? 'reconnect' : 'cut';
    const running = ['crash', 'restart', isPaused ? 'resume' : 'pause'] as const;
    const onNode: Action = {
      kind: pick([cut, cut, ...(isUp ? running : ['start' as const])]),
      node,
    };
    const operation: Action = {
      kind: pick(['put', 'read'] as const),
      key: pick(KEYS),
      value: `v${click}`,
      coordinator: node,
    };
    const actions = [onNode, onNode, onNode, onNode, operation, operation, operation];
    text = act(text, at, pick([...actions, { kind: 'add' }]), cuts);
  }
  return text;
}
