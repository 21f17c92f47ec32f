import { ServeLog } from '../../../../src/cli/commands/serve/serve-log';
import type { StorageEvent } from '../../../../src/hash-table/storage/storage-events';

test('disk errors are logged with their code, and a full disk once a minute', () => {
  jest.useFakeTimers();
  const lines: string[] = [];
  const log = new ServeLog('node1', 'json', (text) => lines.push(text));
  const fail = (kind: 'diskFull' | 'diskFailed', code?: string) => {
    const event = { kind, operation: 'append', file: 'log', code };
    log.writeEvent(
      event,
      (value) => value as never,
      () => undefined,
    );
  };
  fail('diskFull', 'ENOSPC');
  fail('diskFull', 'ENOSPC');
  jest.advanceTimersByTime(60_000);
  fail('diskFull', 'EDQUOT');
  fail('diskFailed', 'EIO');
  fail('diskFailed');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { event: 'diskFull', text: 'the disk is full: append log (ENOSPC); free some space' },
    { event: 'diskFull', fields: { code: 'EDQUOT' } },
    { event: 'diskFailed', text: 'the disk failed: append log (EIO)' },
    { text: 'the disk failed: append log' },
  ]);
});

test('the message for a lost data file covers a deleted file and a node without peers', () => {
  const write = jest.fn((text: string) => text);
  const event: StorageEvent = { kind: 'storageDamaged', file: 'log', offset: 0 };
  new ServeLog('node1', 'json', write).writeEvent(
    event,
    (value) => value as never,
    () => undefined,
  );
  expect(String(write.mock.lastCall?.[0])).toMatch(/damaged or missing.*rebuilding.*salvage/);
});

test('the first line that can be written again says how many were lost', () => {
  let written = '';
  const log = new ServeLog('node1', 'text', (text, onLost) => {
    if (text.includes('fails')) onLost();
    else written += text.replace(/^\S+ /gm, '');
  });
  for (const text of ['a', 'fails', 'fails', 'b', 'c']) log.write('test', text);
  expect(written).toBe('a\nlog lines lost: 2\nb\nc\n');
});

test.each(['keyBlocked', 'keyUnblocked'])('%s is logged with a digest of its key', (kind) => {
  const write = jest.fn((text: string) => text);
  const event = { kind, key: 'abc', reason: 'no quorum' };
  new ServeLog('node1', 'json', write).writeEvent(
    event,
    (value) => value as never,
    () => undefined,
  );
  const line = String(write.mock.lastCall?.[0]);
  expect(line).toContain('the key with the digest ba7816bf8f01cfea');
  expect(line).not.toContain('abc');
});
