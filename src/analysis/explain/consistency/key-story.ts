/**
 * Explains a failed check that has no explainer of its own. It describes the earlier events that
 * the check cites, and every change of the key from the first of them on.
 */

import { type SimulationEvent, toSimulationEvent } from '../../../history/event';
import { endEventKind } from '../../../history/operation-span';
import { nodeName } from '../../../host/base/address';
import { type EventView, eventKey, type ViewFor, hasKind } from '../../../host/base/events';
import { compareVersions } from '../../../hash-table/data/record';
import { abridge } from '../format/abridge';
import { describeEventWithTime, quoteValue } from '../format/describe-event';
import { joinWithAnd } from '../format/join-with-and';
import { eventTimeOf } from '../times';
import type { EventAnalysis, ExplainContext, Explainer } from '../types';
import { describeStuckRingChange } from '../operations/cluster-state';
import { type Holding, KeyHolders } from './key-holders';

const LINES_MAX = 14;
/** Maximum number of changes kept. Later ones replace the newer half. */
const CHANGES_MAX = 2000;
/** Maximum number of earlier events, and of losses, that the first paragraph names. */
const NAMED_MAX = 3;
const CHANGES = ['served', 'copied', 'handedOff', 'purged', 'recalled', 'hinted', 'hintExpired'];

export class KeyStory implements Explainer {
  private readonly changes: SimulationEvent[] = [];
  /** The occasions on which a node that held the key lost it. */
  private readonly losses: Holding[] = [];
  private readonly holders: KeyHolders;

  /**
   * @param earlier the earlier events that the check cites
   * @param first ID of the event with which the story begins
   */
  constructor(
    private readonly key: string | undefined,
    private readonly earlier: readonly SimulationEvent[],
    private readonly first: number,
  ) {
    this.holders = new KeyHolders(key ?? '');
  }

  on(view: EventView): void {
    if (this.key === undefined) return;
    if (hasKind(view, this.holders.kinds)) this.trackLosses(view);
    if (view.id < this.first || eventKey(view) !== this.key) return;
    const { kind, data } = view;
    const isResult = kind === 'served' || kind === 'completed' || kind === 'answered';
    if (isResult && data.operation === 'read') return;
    if (!CHANGES.includes(kind) && !(isResult && kind === endEventKind(data))) return;
    if (this.changes.push(toSimulationEvent(view)) > CHANGES_MAX)
      this.changes.splice(CHANGES_MAX / 2, 1);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { earlier, changes, key } = this;
    const cited = earlier.slice(0, NAMED_MAX).map((each) => describeEventWithTime(each, context));
    const losses = this.losses.slice(0, NAMED_MAX);
    const why = [
      ...(key === undefined ? describeStuckRingChange(context) : []),
      ...(cited.length === 0 ? [] : [`Earlier, ${cited.join('; ')}.`]),
      ...[...new Set(losses.map(({ how }) => how))].map((how) => {
        const alike = losses.filter((loss) => loss.how === how);
        const nodes = joinWithAnd([...new Set(alike.map(({ node }) => node))]);
        const when = `${alike.length > 1 ? 'first ' : ''}at ${eventTimeOf(alike[0]!, context)}`;
        return `${nodes} had ${quoteValue(key)} but ${how}, ${when}.`;
      }),
    ];
    const lines = changes.map((change) => `${describeEventWithTime(change, context)}.`);
    const events = [...earlier, ...losses];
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

  private trackLosses(view: ViewFor<KeyHolders>): void {
    const { holders, losses } = this;
    holders.on(view);
    const holding = holders.holdings.get(nodeName(view.node));
    if (holding?.id !== view.id || view.id < this.first) return;
    if (holding.version === undefined) losses.push(holding);
    else if (view.kind === 'recalled') {
      // WAL replay is first recorded as a loss of the key. Undo that if the key was recovered.
      const i = losses.findLastIndex(({ node }) => node === holding.node);
      if (i >= 0 && compareVersions(holding.version, losses[i]!.lost!) >= 0) losses.splice(i, 1);
    }
  }
}
