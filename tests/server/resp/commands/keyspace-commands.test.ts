import type { KeyPage } from '../../../../src/node/redis/key-value-store';
import { InMemoryStore } from '../../../support/in-memory-store';
import { exchange, withServer } from '../../../support/resp-servers';
import { FailingStore } from '../../../support/stub-stores';

/** A store whose scans return fixed pages, each in a later turn of the event loop. */
class PagedStore extends FailingStore {
  readonly cursors: number[] = [];

  constructor(private readonly pages: readonly (readonly string[] | undefined)[]) {
    super();
  }

  override scan(from: number, _count: number, done: (page: KeyPage | undefined) => void): void {
    const keys = this.pages[from];
    this.cursors.push(from);
    setImmediate(done, keys && { keys, next: (from + 1) % this.pages.length });
  }

  override write(...args: Parameters<InMemoryStore['write']>): void {
    setTimeout(() => {
      super.write(...args);
    });
  }
}

async function replies(store: InMemoryStore, ...lines: string[]): Promise<string[]> {
  let text = '';
  await withServer(store, async (port) => {
    text = await exchange(port, lines.map((line) => `${line}\r\n`).join(''));
  });
  return text.trimEnd().split('\r\n');
}

test('FLUSHDB scans each page once, and blocks later commands until it ends', async () => {
  const store = new PagedStore([['a'], [], ['b']]);
  const lines = ['SET a 1', 'SET b 1', 'FLUSHDB', 'SET b 2', 'MGET a b'];
  expect(await replies(store, ...lines)).toEqual('+OK +OK +OK +OK *2 $-1 $1 2'.split(' '));
  expect(await replies(store, 'GET b')).toEqual(['$1', '2']);
  expect(store.cursors).toEqual([0, 1, 2]);
});

test.each([
  [[undefined], /^-UNAVAILABLE the flush stopped after deleting 0 .* too few nodes/],
  [[['a'], undefined], /^-PARTIAL the flush stopped after deleting 1 .* too few nodes/],
  [[['failed', 'a'], []], /^-PARTIAL the flush stopped after deleting 1 .* no quorum/],
  [[['failed', 'unknown']], /^-UNKNOWN the flush stopped after deleting at least 0 /],
])('FLUSHDB reports its effect if it fails on the pages %j', async (pages, expected) => {
  expect((await replies(new PagedStore(pages), 'SET a 1', 'FLUSHDB'))[1]).toMatch(expected);
});

test.each([
  ['too many keys', 'k', 'other', 101],
  ['too large a reply', 'k'.repeat(1_024), 'k*', 17],
])('KEYS stops at %s', async (_, key, pattern, pagesRead) => {
  const store = new PagedStore(new Array<string[]>(200).fill(new Array<string>(1_000).fill(key)));
  expect(await replies(store, `KEYS ${pattern}`)).toEqual([expect.stringMatching('use SCAN$')]);
  expect(store.cursors).toHaveLength(pagesRead);
});

test('KEYS fails instead of returning a partial list', async () => {
  expect((await replies(new PagedStore([['a'], undefined]), 'KEYS *'))[0]).toMatch(/^-UNAVAILABLE/);
});
