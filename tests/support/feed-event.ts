import { createView, type EventSink } from '../../src/host/base/events';

/** Passes a sink an event that has only the fields that a test needs. */
export function feed(sink: EventSink, event: Parameters<typeof createView>[0]): void {
  sink.on(createView(event));
}
