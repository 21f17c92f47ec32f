import { ReplyCache } from '../../../src/hash-table/replica/reply-cache';

interface Reply {
  readonly client: number;
  readonly request: number;
  readonly characters: number;
}

const MANY = 16_384;
const MEGABYTE = 1024 * 1024;

/** Caches `count` replies of the given size and reports which requests were evicted. */
function remembering(count: number, characters: number) {
  const forgotten: number[] = [];
  const replies = new ReplyCache<Reply>(
    (reply) => reply.characters,
    undefined,
    (evicted) => {
      for (const { request } of evicted) forgotten.push(request);
    },
  );
  for (let request = 1; request <= count; request++)
    replies.add({ client: request % 3, request, characters });
  const isKnown = (request: number) => replies.get({ client: request % 3, request }) !== undefined;
  return { isKnown, forgotten };
}

test('recent replies are kept', () => {
  const { isKnown, forgotten } = remembering(2 * MANY - 1, 100);
  expect(forgotten).toEqual([]);
  expect([isKnown(1), isKnown(2 * MANY - 1)]).toEqual([true, true]);
});

test('older replies are evicted and reported', () => {
  const { isKnown, forgotten } = remembering(2 * MANY, 100);
  expect(forgotten.sort((a, b) => a - b)).toEqual(Array.from({ length: MANY }, (_, i) => i + 1));
  expect([isKnown(MANY), isKnown(MANY + 1)]).toEqual([false, true]);
});

test('fewer replies are kept if they are large', () => {
  const { isKnown, forgotten } = remembering(100, MEGABYTE);
  expect(forgotten).toHaveLength(64);
  expect([isKnown(64), isKnown(65), isKnown(100)]).toEqual([false, true, true]);
});
