import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN, readGolden } from '../support/golden';
import { runTranscript } from './support/transcript';

test.each(readdirSync(join(GOLDEN, 'transcripts')))('the nodes send the messages in %s', (file) => {
  const name = join('transcripts', file);
  const actual = runTranscript(readFileSync(join(GOLDEN, name), 'utf8'));
  expect(actual).toBe(readGolden(name, actual));
});
