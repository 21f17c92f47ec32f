import * as fc from 'fast-check';
import { encodeFrames, FrameReader } from '../../../src/server/net/frames';

/** Returns the frames of a stream that is split at `cuts`, or undefined if the reader rejects it. */
function read(stream: Buffer, cuts: readonly number[]): Buffer[] | undefined {
  const reader = new FrameReader();
  const frames: Buffer[] = [];
  const isAccepted = [0, ...cuts].every((start, i) =>
    reader.read(stream.subarray(start, cuts[i]), (frame) => frames.push(frame)),
  );
  return isAccepted ? frames : undefined;
}

const positionsIn = ({ length }: Buffer) => Array.from({ length }, (_, i) => i).slice(1);

test('a stream may be split anywhere, including inside the length of a frame', () => {
  const frames = ['first', '', 'x'.repeat(300), 'last'].map((text) => Buffer.from(text));
  const stream = encodeFrames(frames);
  for (const cut of positionsIn(stream)) expect(read(stream, [cut])).toEqual(frames);
  expect(read(stream, positionsIn(stream))).toEqual(frames);
});

test('the result for any bytes does not depend on how they are split', async () => {
  const streams = fc
    .tuple(fc.array(fc.uint8Array()), fc.uint8Array())
    .map(([frames, garbage]) => Buffer.concat([encodeFrames(frames), garbage]));
  await fc.assert(
    fc.property(
      streams.chain((stream) => fc.tuple(fc.constant(stream), fc.subarray(positionsIn(stream)))),
      ([stream, cuts]) => {
        expect(read(stream, cuts)).toEqual(read(stream, []));
      },
    ),
  );
});

test('a frame above 4 MiB is rejected as soon as its length has arrived', () => {
  expect(read(Buffer.of(0, 0, 0x40, 0), [2])).toEqual([]);
  expect(read(Buffer.of(1, 0, 0x40, 0), [2])).toBeUndefined();
});
