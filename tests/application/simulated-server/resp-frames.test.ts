import * as fc from 'fast-check';
import { FrameReader } from '../../../src/application/simulated-server/resp-frames';
import { chunkSizes, inChunks } from '../../support/split-bytes';

const reply = fc.constantFrom(
  '+OK\r\n',
  '$-1\r\n',
  '$0\r\n\r\n',
  ':-12\r\n',
  '*0\r\n',
  '-ERR no\r\n',
  '*2\r\n$4\r\na\r\nb\r\n%1\r\n+k\r\n_\r\n',
);

test("an app's replies are framed the same way however they are split and joined", async () => {
  await fc.assert(
    fc.property(fc.array(reply), chunkSizes, (replies, sizes) => {
      const reader = new FrameReader();
      const chunks = inChunks(Buffer.from(replies.join('')), sizes);
      expect(chunks.flatMap((chunk) => reader.read(String(chunk)))).toEqual(
        replies.map((each) => new FrameReader().read(each)[0]),
      );
    }),
  );
});
