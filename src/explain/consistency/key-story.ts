/**
 * Explains a failed check that has no explainer of its own. It describes the earlier events that
 * the check cites, and every change of the key from the first of them on.
 */

import {
  type CopiedEvent,
  type OutcomeEvent,
  type SimulationEvent,
  toSimulationEvent,
} from '../../history/event';
import { nodeName } from '../../host/base/address';
import { type EventView, eventKey, hasKind } from '../../host/base/events';
import { covers, isSameVersion, NO_VERSION } from '../../hash-table/data/record';
import { abridge } from '../format/abridge';
import { describeEvent, describeEventWithTime, describeOperation } from '../format/describe-event';
import { eventTimeOf } from '../format/times';
import { joinWithAnd } from '../../common/join-with-and';
import { quoteValue } from '../../common/quote-value';
import { describeLoss } from '../evidence/record-loss';
import type { EventAnalysis, EventLine, ExplainContext, Explainer } from '../model/types';
import { describeOutdatedRings, describeStuckRingChange } from '../operations/cluster-state';
import type { KeyHistory, RecordChange } from '../../analysis/state/key-history';
import { describeFindings, findOutages, withoutInnocent } from './findings';
import { VersionOrigins } from './version-origins';

const LINES_MAX = 14;
/** Maximum number of changes kept. Later ones replace the newer half. */
const CHANGES_MAX = 2000;
/** Maximum number of earlier events that the first paragraph names. */
const NAMED_MAX = 3;
const CHANGES = ['copied', 'handedOff', 'purged', 'recalled', 'hinted', 'hintExpired'];

export class KeyStory implements Explainer {
  private readonly changes: SimulationEvent[] = [];
  private readonly origins = new VersionOrigins();
  /** ID of the event with which the story begins. */
  private readonly first: number;

  /**
   * @param history undefined if the failure concerns no key
   * @param earlier the earlier events that the check cites
   * @param subject ID of the explained event
   */
  constructor(
    private readonly history: KeyHistory | undefined,
    private readonly earlier: readonly SimulationEvent[],
    private readonly subject: number,
  ) {
    this.first = earlier[0]?.id ?? subject;
  }

  on(view: EventView): void {
    if (this.history === undefined) return;
    this.history.on(view);
    if (eventKey(view) !== this.history.key) return;
    const { id, kind, node } = view;
    const write =
      hasKind(view, ['served', 'completed']) &&
      view.data.operation !== 'read' &&
      view.data.outcome === 'ok'
        ? view.data
        : undefined;
    // A replica that keeps a newer version reports that one.
    const held = this.history.at(node, id)?.version ?? NO_VERSION;
    const isStored =
      kind === 'served' && write !== undefined && !isSameVersion(write.version, held);
    if (kind === 'proposed' || isStored || (kind === 'completed' && write))
      this.origins.add(toSimulationEvent(view));
    const isCited = id === this.subject || this.earlier.some((each) => each.id === id);
    if (id < this.first || !(isCited || CHANGES.includes(kind) || isStored)) return;
    if (this.changes.push(toSimulationEvent(view)) > CHANGES_MAX)
      this.changes.splice(CHANGES_MAX / 2, 1);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { earlier, history } = this;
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
    const lost = losses.slice(0, NAMED_MAX).map(({ id, node }) => ({ id, node: nodeName(node) }));
    const events = [...earlier, ...lost];
    return {
      why: why.join(' '),
      parts: [
        { role: 'cause', lines: this.describeRepeat(context) },
        {
          isPicture: true,
          title: `Changes of ${quoteValue(key)}, oldest first`,
          lines: abridge(this.describeChanges(context), LINES_MAX),
        },
      ],
      marks: [],
      nodes: events.flatMap(({ node }) => node ?? []),
      events: events.map(({ id }) => id),
    };
  }

  /** The replicas that stored one version in a row share a line. */
  private describeChanges(context: ExplainContext): EventLine[] {
    // The headline has the cited events.
    if (!this.changes.some((each) => isStoring(each) || CHANGES.includes(each.kind))) return [];
    const rows: { event: SimulationEvent; what: string | undefined; nodes: string[] }[] = [];
    for (const event of this.changes) {
      const what = isStoring(event) ? this.origins.describe(event.version, context) : undefined;
      if (what !== undefined && what === rows.at(-1)?.what) rows.at(-1)!.nodes.push(event.node!);
      else rows.push({ event, what, nodes: [event.node!] });
    }
    return rows.map(({ event, what, nodes }) => {
      const text =
        what === undefined
          ? describeEvent(event, context)
          : `${joinWithAnd([...new Set(nodes)])} stored ${what}`;
      return { id: event.id, time: event.time, text };
    });
  }

  /** An atomic store must apply each write once, whatever became of its messages. */
  private describeRepeat(context: ExplainContext): string[] {
    if (context.scenario.cluster.store?.atomic !== true) return [];
    const [repeat] = this.changes
      .filter(isStoring)
      .flatMap(({ version }) => this.origins.repeatsIn(version));
    if (repeat === undefined) return [];
    const times = repeat.map((each) => eventTimeOf(each, context)).join(' and at ');
    return [
      `Client ${repeat[0].client}'s ${describeOperation(repeat[0], context)} took effect twice, at ${times}.`,
    ];
  }
}

function isStoring(event: SimulationEvent): event is CopiedEvent | OutcomeEvent {
  return (
    event.kind === 'copied' ||
    (event.kind === 'served' && event.operation !== 'read' && event.outcome === 'ok')
  );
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
