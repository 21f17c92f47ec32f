/**
 * Explains a failed check that has no explainer of its own. It describes the earlier events that
 * the check cites, and every change of the key from the first of them on.
 */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { endEventKind } from '../../history/operation-span';
import { nodeName } from '../../host/base/address';
import { type EventView, eventKey } from '../../host/base/events';
import { covers, NO_VERSION } from '../../hash-table/data/record';
import { abridge } from '../format/abridge';
import { describeEventWithTime } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { describeLoss } from '../evidence/record-loss';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import { describeOutdatedRings, describeStuckRingChange } from '../operations/cluster-state';
import type { KeyHistory, RecordChange } from '../../analysis/state/key-history';
import { describeFindings, findOutages, withoutInnocent } from './findings';

const LINES_MAX = 14;
/** Maximum number of changes kept. Later ones replace the newer half. */
const CHANGES_MAX = 2000;
/** Maximum number of earlier events that the first paragraph names. */
const NAMED_MAX = 3;
const CHANGES = ['served', 'copied', 'handedOff', 'purged', 'recalled', 'hinted', 'hintExpired'];

export class KeyStory implements Explainer {
  private readonly changes: SimulationEvent[] = [];

  /**
   * @param history undefined if the failure concerns no key
   * @param earlier the earlier events that the check cites
   * @param first ID of the event with which the story begins
   */
  constructor(
    private readonly history: KeyHistory | undefined,
    private readonly earlier: readonly SimulationEvent[],
    private readonly first: number,
  ) {}

  on(view: EventView): void {
    if (this.history === undefined) return;
    this.history.on(view);
    if (view.id < this.first || eventKey(view) !== this.history.key) return;
    const { kind, data } = view;
    const isResult = kind === 'served' || kind === 'completed' || kind === 'answered';
    if (isResult && data.operation === 'read') return;
    if (!CHANGES.includes(kind) && !(isResult && kind === endEventKind(data))) return;
    if (this.changes.push(toSimulationEvent(view)) > CHANGES_MAX)
      this.changes.splice(CHANGES_MAX / 2, 1);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { earlier, changes, history } = this;
    const key = history?.key;
    const losses = history === undefined ? [] : lossesSince(this.first, history);
    // A loss says more than the cited event in which the same node stored the key.
    const others = earlier.filter(
      ({ node }) => !losses.some((loss) => nodeName(loss.node) === node),
    );
    const cite = (style: ExplainContext) =>
      others.slice(0, NAMED_MAX).map((each) => describeEventWithTime(each, style));
    const cited = withoutInnocent(cite, context);
    const findings = losses.map((loss) => ({
      node: nodeName(loss.node),
      earlier: `had ${quoteValue(key)}`,
      predicate: (style: ExplainContext) => describeLoss(loss, history!, style),
    }));
    const why = [
      ...(key === undefined ? explainRing(context) : []),
      ...(cited.length === 0 ? [] : [`Earlier, ${cited.join('; ')}.`]),
      ...describeFindings(findings, context),
    ];
    const lines = changes.map((change) => `${describeEventWithTime(change, context)}.`);
    const lost = losses.slice(0, NAMED_MAX).map(({ id, node }) => ({ id, node: nodeName(node) }));
    const events = [...earlier, ...lost];
    return {
      why: why.join(' '),
      parts: [
        { title: `Changes of ${quoteValue(key)}, oldest first`, lines: abridge(lines, LINES_MAX) },
      ],
      marks: [],
      nodes: events.flatMap(({ node }) => node ?? []),
      events: events.map(({ id }) => id),
    };
  }
}

/** Says what blocks the unfinished ring change or, if there is none, the spread of the newest ring. */
function explainRing(context: ExplainContext): string[] {
  const change = context.trace.ring.unfinished();
  if (change === undefined) return withoutInnocent(describeOutdatedRings, context);
  const blockers = change.blockers.flatMap(({ nodes }) => nodes);
  return [
    ...withoutInnocent(describeStuckRingChange, context),
    ...describeFindings(findOutages(blockers, Infinity, context), context),
  ];
}

/** Returns the changes from an event on in which a node lost its version, oldest first. */
function lossesSince(first: number, history: KeyHistory): RecordChange[] {
  const isLoss = ({ id, version = NO_VERSION }: RecordChange, i: number, all: RecordChange[]) =>
    id >= first && !covers(version, all[i - 1]?.version ?? NO_VERSION);
  return history.nodes
    .flatMap((node) => history.of(node).filter(isLoss))
    .sort((a, b) => a.id - b.id);
}
