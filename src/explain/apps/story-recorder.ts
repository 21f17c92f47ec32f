/** Turns a run's events into the steps of a story: what the programs did, and the faults. */

import {
  type AppCalledEvent,
  type AppEvent,
  type SimulationEvent,
  toSimulationEvent,
} from '../../history/event';
import type { EventSink, EventView, EventName } from '../../host/base/events';
import { APP_EVENT_KINDS } from '../../scenario/model/app-events';
import { isAppEvent } from '../format/describe-app-event';

/** One step of the report: a call and its reply, or any other event. */
export interface RecordedStep {
  /** For a call, its execution on the server, so that calls are listed in execution order. */
  event: SimulationEvent;
  /** The step's call or, for an interrupt, the call that it interrupted. */
  readonly call?: AppCalledEvent | undefined;
  reply?: string;
  isReceived?: true;
}

/** Maximum number of steps kept. The oldest half is discarded when the limit is reached. */
const STEPS_MAX = 200_000;
const FAULT_EVENTS: EventName[] = ['crashed', 'stopped', 'clientCrashed', 'paused', 'changed'];
export const RECOVERIES: EventName[] = ['started', 'clientStarted', 'resumed'];

export class StoryRecorder implements EventSink {
  readonly kinds = [...APP_EVENT_KINDS, ...FAULT_EVENTS, ...RECOVERIES] as const;
  /** The event to explain. */
  subject: SimulationEvent | undefined;
  isOver = false;
  isTruncated = false;
  private readonly all = new Set<RecordedStep>();
  private readonly calls = new Map<number, RecordedStep>();
  private latestInterrupt: SimulationEvent | undefined;

  /** @param endsStory whether the story ends with the event `id`, instead of with the run */
  constructor(
    private readonly id: number,
    private readonly endsStory: (subject: SimulationEvent) => boolean,
  ) {}

  on(view: EventView): void {
    if (this.isOver) return;
    const event = toSimulationEvent(view);
    if (isAppEvent(event) && 'call' in event) this.onCallEvent(event);
    else if (view.id === this.id || this.isSignificant(event)) this.all.add({ event });
    if (this.all.size > STEPS_MAX) this.discardOldest();
    if (view.id !== this.id) return;
    this.subject = event;
    this.isOver = this.endsStory(event);
  }

  /** Returns the steps, oldest first. */
  steps(): RecordedStep[] {
    return [...this.all].sort((a, b) => a.event.id - b.event.id);
  }

  private onCallEvent(event: Extract<AppEvent, { readonly call: number }>): void {
    if (event.kind === 'appCalled') {
      const step = { event, call: event };
      this.calls.set(event.call, step);
      this.all.add(step);
      return;
    }
    const step = this.calls.get(event.call);
    if (event.kind === 'appInterrupted') {
      this.latestInterrupt = event;
      this.all.add({ event, call: step?.call });
      // Hide a call that was interrupted before it was sent. A later reply adds it again.
      if (step !== undefined && event.before === 'send') this.all.delete(step);
    } else if (step !== undefined) {
      if (step.reply === undefined) step.event = event;
      step.reply = event.reply;
      if (event.kind === 'appReplied') step.isReceived = true;
      this.all.add(step);
    }
  }

  /** Whether an event is neither routine nor the direct effect of an interrupt. */
  private isSignificant(event: SimulationEvent): boolean {
    const { node, time } = this.latestInterrupt ?? {};
    const isEffect =
      FAULT_EVENTS.some((kind) => kind === event.kind) || event.kind === 'appDisconnected';
    if (isEffect && event.node === node && event.time === time) return false;
    switch (event.kind) {
      case 'started':
      case 'clientStarted':
        return event.boot > 1;
      case 'appStarted':
      case 'appListening':
      case 'appAnswered':
      case 'appFaults':
      case 'appConnected':
        return false;
      case 'appDisconnected':
        return event.reason !== 'closed';
      case 'appAsserted':
        if (event.assertion === 'assert' && event.holds) return false;
        return event.assertion !== 'sometimes' && !(event.assertion === 'always' && event.holds);
      default:
        return true;
    }
  }

  private discardOldest(): void {
    for (const step of [...this.all].slice(0, STEPS_MAX / 2)) {
      this.all.delete(step);
      this.isTruncated = true;
      if (step.call !== undefined) this.calls.delete(step.call.call);
    }
  }
}
