/**
 * Explains a violated invariant of the built-in node. An audit has no causal chain, so the explanation
 * lists what the node last did with the key or member in question, and with the invariant's mechanism.
 */

import type { Mechanism } from '../../application/simulated-server/audit/mechanisms';
import { groupsOf } from '../../common/group-by';
import { quoteValue } from '../../common/quote-value';
import {
  type EventOf,
  messageTypeOf,
  type SimulationEvent,
  toSimulationEvent,
} from '../../history/event';
import { nodeName, parseAddress } from '../../host/base/address';
import type { AuditSubject } from '../../host/base/audit';
import { type EventView, hasKind } from '../../host/base/events';
import { markOf } from '../diagram/marks';
import { describeEvent, describeEventWithTime } from '../format/describe-event';
import { describeFate, marksOf, nameOf } from '../network/message-fates';
import { describeTrigger } from '../operations/store-events';
import { keysOf, requestOf } from '../trace/message-references';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';

/** Maximum number of the subject's events, of its messages, and of other steps. */
const SHOWN_MAX = 5;
/** The fields in which an event names the other node that it is about. */
const PEER_FIELDS = ['member', 'with', 'home'];
const AUDITED = 'An audit found this, so the bug may have acted seconds earlier.';

type Step = SimulationEvent | TrackedMessage;

export class NodeInvariantExplainer implements Explainer {
  private readonly node: number;
  private readonly key: string;
  private readonly members: readonly string[];
  private readonly activity: readonly string[];
  /** The latest step of each sort, so that frequent steps do not crowd out rare ones. */
  private readonly latest = {
    subject: new Map<string, Step>(),
    mechanism: new Map<string, Step>(),
  };
  private readonly messages = new MessageTracker(Infinity);
  /** The requests about the key, by which their replies are recognized. */
  private readonly requests = new Set<string>();

  constructor(
    private readonly event: EventOf<'invariantViolated'>,
    private readonly mechanism: Mechanism,
    { key = '', members = [] }: AuditSubject,
  ) {
    this.node = parseAddress(event.node)!;
    this.key = key;
    this.members = members.map(nodeName);
    this.activity = mechanism.activity.split(' ');
  }

  on(view: EventView): void {
    if (view.id >= this.event.id) return;
    if (hasKind(view, ['delivered', 'lost', 'dropped'])) this.messages.recordFate(view);
    else if (view.kind === 'sent') {
      if (view.node !== this.node && view.to !== this.node) return;
      const type = messageTypeOf(view);
      const isOwn = view.node === this.node;
      const log = this.logOf(type, view.data ?? {}, [nodeName(isOwn ? view.to : view.node)]);
      this.messages.all.delete(log?.get(`${type} ${isOwn}`)?.id ?? 0);
      log?.set(`${type} ${isOwn}`, this.messages.track(view)!);
    } else if (view.node === this.node) {
      const event = toSimulationEvent(view);
      const name = event.kind === 'timer' ? event.timer : event.kind;
      const peers = PEER_FIELDS.flatMap(
        (field) => (Reflect.get(event, field) as string | undefined) ?? [],
      );
      this.logOf(name, event, peers, 'member' in event)?.set(`${name} ${isRead(event)}`, event);
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { event, key, members, latest } = this;
    const subject = groupsOf([...latest.subject.values()], (step) => 'kind' in step);
    const steps = [...subject, [...latest.mechanism.values()]]
      .flatMap((some) => some.sort(byId).slice(-SHOWN_MAX))
      .sort(byId);
    const lines = steps.map((step) => {
      if ('kind' in step) return { ...step, text: describeEvent(step, context) };
      return { id: step.id, time: step.sentAt, text: describeMessage(step, context) };
    });
    const topic = key === '' ? members.join(', ') || 'this mechanism' : quoteValue(key);
    const statement = this.mechanism.statements[event.name]!;
    const why = [
      `The invariant requires that ${statement[0]!.toLowerCase()}${statement.slice(1)}.`,
      this.describeLast(topic, context),
      event.cause === 0 ? AUDITED : describeTrigger(event, context),
    ];
    return {
      why: why.join(' ').trimEnd(),
      parts: [{ title: `What ${event.node} last did about ${topic}, oldest first`, lines }],
      marks: steps.flatMap((step) =>
        'kind' in step ? markOf(step, 3) : marksOf([step], { arrived: 2, failed: 3 }),
      ),
      nodes: members,
    };
  }

  /** Names the last event that changed something, or else the last step, and the last timer. */
  private describeLast(topic: string, context: ExplainContext): string {
    const steps = [...this.latest.subject.values()].sort(byId);
    const timer = steps.findLast((step) => 'timer' in step);
    const change = steps.findLast((step) => 'kind' in step && !('timer' in step) && !isRead(step));
    const facts = steps
      .filter((step) => step === timer || step === (change ?? steps.at(-1)))
      .map((step) =>
        'kind' in step ? describeEventWithTime(step, context) : describeMessage(step, context),
      );
    if (facts.length > 0) return `Before that, ${facts.join(', and ')}.`;
    return `${this.event.node} had no event or message about ${topic}.`;
  }

  /** @param isOfView whether the step changes what the node thinks of its peer */
  private logOf(name: string, fields: object, peers: readonly string[], isOfView = false) {
    const { key, members, requests, latest } = this;
    const isAboutMember = peers.some((peer) => members.includes(peer));
    if (members.length > 0 && peers.length > 0 && !isAboutMember) return undefined;
    const keys = keysOf(fields);
    const request = requestOf(fields);
    if (keys.includes(key) && request !== undefined) requests.add(request);
    if (keys.includes(key) || (keys.length === 0 && requests.has(request ?? '')))
      return latest.subject;
    if (!this.activity.includes(name))
      return isOfView && isAboutMember ? latest.mechanism : undefined;
    if (key !== '')
      return keys.length === 0 && request === undefined ? latest.mechanism : undefined;
    return members.length === 0 || isAboutMember ? latest.subject : latest.mechanism;
  }
}

function describeMessage(message: TrackedMessage, context: ExplainContext): string {
  return `${nameOf(message)} ${describeFate(message, context)}`;
}

function isRead(step: Step): boolean {
  return 'operation' in step && step.operation === 'read';
}

function byId(a: Step, b: Step): number {
  return a.id - b.id;
}
