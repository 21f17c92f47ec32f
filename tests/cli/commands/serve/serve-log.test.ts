import { ServeLog } from '../../../../src/cli/commands/serve/serve-log';
import type { StorageEvent } from '../../../../src/node/storage/storage-events';

test('disk errors are logged with their code, and a full disk once a minute', () => {
  jest.useFakeTimers();
  const lines: string[] = [];
  jest.spyOn(process.stdout, 'write').mockImplementation((text) => lines.push(String(text)) > 0);
  const log = new ServeLog('node1', 'json');
  const fail = (kind: 'diskFull' | 'diskFailed', code: string) => {
    const event: StorageEvent = { kind, operation: 'append', file: 'log', code };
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
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { event: 'diskFull', text: 'the disk is full: append log (ENOSPC); free some space' },
    { event: 'diskFull', fields: { code: 'EDQUOT' } },
    { event: 'diskFailed', text: 'the disk failed: append log (EIO)' },
  ]);
});

test('the message for a lost data file covers a deleted file and a node without peers', () => {
  const write = jest.spyOn(process.stdout, 'write').mockImplementation(() => true);
  const event: StorageEvent = { kind: 'storageDamaged', file: 'log', offset: 0 };
  new ServeLog('node1', 'json').writeEvent(
    event,
    (value) => value as never,
    () => undefined,
  );
  expect(String(write.mock.lastCall?.[0])).toMatch(/damaged or missing.*rebuilding.*salvage/);
});
