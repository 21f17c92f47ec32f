import type { Backlog } from '../../../src/hash-table/repair/backlog';
import type { StreamRequest } from '../../../src/hash-table/messages/store-messages';
import type { Replica } from '../../../src/hash-table/replica/replica';
import type { FakeHost } from '../../host/support/fake-host';

/** The part of a replica that a `Backlog` needs, with no write in flight. */
export const IDLE_REPLICA = {
  afterWrites: (then: () => void) => {
    then();
  },
} as unknown as Replica;

/** Answers the probes that a host has sent. They must be its only messages. */
export function answerProbes(host: FakeHost, backlog: Backlog): void {
  const sent = host.take();
  expect(sent.map(({ message }) => message.kind)).toEqual(sent.map(() => 'streamRequest'));
  for (const { to, message } of sent) {
    const { stream, arcs } = message as StreamRequest;
    const lists = arcs.map((arc) => ({ ...arc, sum: 0, entries: [] }));
    backlog.onAnswer(to, { kind: 'streamKeys', epoch: 1, stream, whole: true, lists });
  }
}
