import fs, { mkdirSync, readFileSync } from 'node:fs';
import type { DiskResult, FileOperation } from '../../../src/host/host';
import { FileDisk } from '../../../src/server/host/file-disk';
import { SimulatedDisk } from '../../../src/simulation/disk';
import { RandomRoot } from '../../../src/simulation/random';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const FILES = ['log', 'snapshot'] as const;

test('FileDisk matches SimulatedDisk on random operations', async () => {
  const random = new RandomRoot('files').stream('operations');
  const simulated = new SimulatedDisk(1, { latencyTicks: 0, maxRecords: 0 });
  mkdirSync(a.here.at('data'));
  let onResult: (result: DiskResult) => void = () => undefined;
  const real = new FileDisk(a.here.at('data'), (_, result) => {
    onResult(result);
  });
  const perform = (operation: FileOperation) =>
    new Promise<DiskResult>((resolve) => {
      onResult = resolve;
      real.submit(operation);
    });
  for (let i = 0; i < 400; i++) {
    const [file, to] = random.below(2) === 0 ? FILES : ([FILES[1], FILES[0]] as const);
    const { bytes: seen } = (await perform({ kind: 'readFile', file })) as { bytes?: Uint8Array };
    const bytes = Uint8Array.from({ length: random.below(50) }, () => random.below(256));
    const offset = random.below((seen?.length ?? 0) + 1);
    const operations: readonly FileOperation[] = [
      { kind: 'append', file, bytes },
      { kind: 'append', file, bytes },
      { kind: 'writeFile', file, bytes },
      { kind: 'truncate', file, size: random.below((seen?.length ?? 0) + 1) },
      { kind: 'fsync', file },
      { kind: 'fsyncNames' },
      { kind: 'rename', file, to },
      { kind: 'unlink', file },
      // writeAgain may only rewrite existing bytes.
      ...(seen === undefined
        ? []
        : [
            {
              kind: 'writeAgain',
              file,
              bytes: seen.subarray(offset, random.below(seen.length + 1)),
              offset,
            } as const,
          ]),
    ];
    const operation = operations[random.below(operations.length)]!;
    expect((await perform(operation)).ok).toBe(simulated.perform(operation).ok);
    for (const each of FILES) {
      const part = i % 2 === 0 ? {} : { range: { offset, length: random.below(80) } };
      const read = { kind: 'readFile', file: each, ...part } as const;
      const one = await perform(read);
      const other = simulated.perform(read);
      expect(one.ok && one.bytes && [one.size, ...one.bytes]).toEqual(
        other.ok && other.bytes && [other.size, ...other.bytes],
      );
    }
  }
});

test('large writes yield to the event loop', async () => {
  mkdirSync(a.here.at('data'));
  const bytes = new Uint8Array(0x1_0000);
  const isEnded = new Promise<string[]>((resolve) => {
    const done: string[] = [];
    const disk = new FileDisk(a.here.at('data'), () => {
      done.push('part');
      if (done.length === 1) setImmediate(() => done.push('other'));
      if (done.filter((each) => each === 'part').length === 4) resolve(done);
      else disk.submit({ kind: 'append', file: 'log', bytes });
    });
    disk.submit({ kind: 'append', file: 'log', bytes });
  });
  expect(await isEnded).toEqual(['part', 'other', 'part', 'part', 'part']);
});

test('close waits for submitted operations and closes every descriptor', async () => {
  const close = jest.spyOn(fs, 'close');
  const disk = new FileDisk(a.here.path, () => undefined);
  for (const file of FILES) disk.submit({ kind: 'append', file, bytes: Buffer.from(file) });
  await disk.close();
  expect(FILES.map((file) => readFileSync(a.here.at(file), 'utf8'))).toEqual(FILES);
  expect(close).toHaveBeenCalledTimes(FILES.length);
  close.mockRestore();
});

test('a failed operation keeps its error code', async () => {
  mkdirSync(a.here.at('log'));
  const results: DiskResult[] = [];
  const disk = new FileDisk(a.here.path, (_, result) => results.push(result));
  disk.submit({ kind: 'readFile', file: 'log', range: { offset: 0, length: 1 } });
  await disk.close();
  expect(results).toEqual([{ ok: false, reason: 'failed', code: 'EISDIR' }]);
});
