import * as fc from 'fast-check';

import { GossipQueue, retransmitLimit } from '../../../src/membership/swim/gossip-queue';
import { MemberColumns } from '../../../src/membership/swim/table/member-columns';
import { ALIVE, DEAD, SUSPECT } from '../../../src/membership/swim/table/members';
import type { Update, Updates } from '../../../src/membership/swim/table/updates';
import { listOf, updatesOf } from '../support/swim-updates';
import { scaledTrials } from '../../support/trials';

/** A gossip queue with its own member table. */
class News extends GossipQueue {
  constructor(
    capacity: number,
    private readonly members = new MemberColumns(),
  ) {
    super(members, capacity);
  }

  /** Applies an update to the table and queues it for gossip. */
  learn(state: number, member: number, incarnation = 0, accuser = 0): void {
    const { members } = this;
    const known = members.find(member);
    const index = known < 0 ? members.add(member, incarnation) : known;
    members.set(index, state, incarnation);
    this.add(index, { state, member, incarnation, accuser }, known < 0);
  }
}

/** The members that a message is about. */
function membersOf(updates: Updates): number[] {
  return listOf(updates).map(({ member }) => member);
}

test('the limit is mult * ceil(log10(N + 1))', () => {
  const limits = [1, 5, 9, 10, 99, 100, 128, 999, 1000].map((n) => retransmitLimit(4, n));
  expect(limits).toEqual([4, 4, 4, 8, 8, 12, 12, 12, 16]);
});

test('an update is sent exactly as often as the retransmit limit', () => {
  const news = new News(10);
  news.learn(SUSPECT, 7, 3, 2);
  expect(news.isEmpty).toBe(false);
  for (let i = 0; i < 4; i++)
    expect(listOf(news.take(4))).toEqual(listOf(updatesOf([SUSPECT, 7, 3, 2])));
  expect(news.isEmpty).toBe(true);
  expect(listOf(news.take(4))).toEqual([]);
});

test('a newer update about a member replaces the older one and resets its transmit count', () => {
  const news = new News(10);
  news.learn(SUSPECT, 7, 3, 2);
  news.take(2);
  news.learn(DEAD, 7, 3, 5);
  expect(listOf(news.take(2))).toEqual(listOf(updatesOf([DEAD, 7, 3, 5])));
  expect(listOf(news.take(2))).toEqual(listOf(updatesOf([DEAD, 7, 3, 5])));
  expect(news.isEmpty).toBe(true);
});

test('the least-transmitted updates go first if not all fit in a message', () => {
  const news = new News(2);
  for (const member of [1, 2, 3]) news.learn(ALIVE, member);
  expect(membersOf(news.take(9))).toEqual([2, 3]);
  expect(membersOf(news.take(9))).toEqual([1, 3]);
  news.learn(ALIVE, 4);
  expect(membersOf(news.take(9))).toEqual([2, 4]);
});

test('every update reaches the retransmit limit even if the queue exceeds one message', () => {
  const news = new News(3);
  const sent = new Map<number, number>();
  for (let member = 1; member <= 10; member++) news.learn(ALIVE, member);
  while (!news.isEmpty) {
    const members = membersOf(news.take(5));
    expect(members.length).toBeLessThanOrEqual(3);
    for (const member of members) sent.set(member, (sent.get(member) ?? 0) + 1);
  }
  expect([...sent.values()]).toEqual(Array(10).fill(5));
});

test('building a message encodes only the updates that it carries, however long the queue', () => {
  const table = new MemberColumns();
  const news = new News(10, table);
  for (let member = 1; member <= 1000; member++) news.learn(ALIVE, member);
  const writes = jest.spyOn(table, 'write');
  for (let i = 0; i < 100; i++) news.take(5);
  expect(writes).toHaveBeenCalledTimes(1000);
});

test('a message is not changed by later updates', () => {
  const news = new News(10);
  news.learn(ALIVE, 1);
  const first = news.take(9);
  news.learn(ALIVE, 2);
  news.take(9);
  expect(membersOf(first)).toEqual([1]);
});

/** A naive reference queue that sorts the whole list for each message. */
class ReferenceQueue {
  private list: { readonly update: Update; sent: number }[] = [];

  constructor(private readonly capacity: number) {}

  add(update: Update): void {
    this.list = this.list.filter((known) => known.update.member !== update.member);
    this.list.push({ update, sent: 0 });
  }

  take(limit: number): Update[] {
    const newestFirst = [...this.list].reverse().sort((a, b) => a.sent - b.sent);
    const least = new Set(newestFirst.slice(0, this.capacity));
    const taken = this.list.filter((known) => least.has(known));
    for (const each of taken) each.sent++;
    this.list = this.list.filter(({ sent }) => sent < limit);
    return taken.map(({ update }) => update);
  }
}

test('messages match those of the reference queue and are not changed later', async () => {
  const format = (updates: readonly Update[]) =>
    updates.map((u) => `${u.state} ${u.member} ${u.incarnation} ${u.accuser}`).join();
  // A member to queue an update for, or 0 to take a message.
  const member = fc.integer({ min: 1, max: 12 });
  const step = fc.oneof(member, { weight: 2, arbitrary: fc.constant(0) });
  const steps = fc.array(step, { maxLength: 200, size: 'max' });
  const words = fc.record({ steps, capacity: fc.integer({ min: 1, max: 9 }) });
  await fc.assert(
    fc.property(words, fc.integer({ min: 1, max: 9 }), ({ steps, capacity }, limit) => {
      const news = new News(capacity);
      const reference = new ReferenceQueue(capacity);
      const messages: { readonly taken: Updates; readonly expected: Update[] }[] = [];
      for (const [i, member] of steps.entries()) {
        const update = { state: ALIVE, member, incarnation: i, accuser: 0 };
        if (member === 0)
          messages.push({ taken: news.take(limit), expected: reference.take(limit) });
        else {
          news.learn(ALIVE, member, i);
          reference.add(update);
        }
      }
      expect(messages.map(({ taken }) => format(listOf(taken)))).toEqual(
        messages.map(({ expected }) => format(expected)),
      );
    }),
    { numRuns: scaledTrials(1000) },
  );
});
