import { EmulNet, type NetworkOptions, type Parcel } from '../../../src/simulation/network/emulnet';
import { EventLog, type EventView } from '../../../src/host/base/events';
import { RandomRoot } from '../../../src/simulation/random';
import { constant } from '../../support/toy-protocol';

export const NODES = 4;
export const TYPE = 7;
export const SEED = 'a seed';

/** Creates a parcel. By default its content records its size. */
export function parcel(bytes = 10, type = TYPE, content: unknown = { bytes }): Parcel {
  return { kind: 'ping', content, bytes, type, digestLow: 1, digestHigh: 2 };
}

/** Returns the size of an in-flight parcel that has the default content. */
export function bytesOf({ content }: InFlightParcel): number {
  return (content as { readonly bytes: number }).bytes;
}

export interface InFlightParcel {
  readonly from: number;
  readonly to: number;
  readonly boot: number;
  readonly type: number;
  readonly content: unknown;
  readonly sentId: number;
  readonly ticks: number;
}

/** Creates a network whose parcels wait in `carried` until the test calls `arrive`. */
export function network(changes: Partial<NetworkOptions> = {}, nodes = NODES) {
  const options = { delay: constant(1), maxMessageBytes: 100, maxInFlight: 1_000_000, ...changes };
  const log = new EventLog([]);
  const carried: InFlightParcel[] = [];
  const boots = new Map<number, number>();
  const net = new EmulNet(options, nodes, new RandomRoot(SEED), log, {
    bootOf: (node) => boots.get(node) ?? 1,
    scheduleDelivery: (from, to, boot, type, content, sentId, ticks) =>
      carried.push({ from, to, boot, type, content, sentId, ticks }),
    forEachInFlight: (visit) => {
      for (const { from, to, content } of carried) visit(from, to, content);
    },
  });
  const events: EventView[] = [];
  const kinds = ['sent', 'delivered', 'lost', 'dropped'] as const;
  log.subscribe({ kinds, on: (event) => events.push(event.copy()) });
  /** Delivers the oldest `count` in-flight parcels. */
  const arrive = (count = carried.length) => {
    for (const { from, to, type, sentId } of carried.splice(0, count)) {
      net.leave(from, to);
      net.recordDelivery(from, to, type, sentId);
    }
  };
  return { net, log, carried, events, boots, arrive };
}
