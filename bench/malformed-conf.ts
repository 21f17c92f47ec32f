import { InputError } from '../src/common/input-error';
import { readConf } from '../src/scenario/formats/conf/read';
import { LONG_RUNS } from '../tests/scenario/formats/conf/long-runs';
import { timed } from './cpu-time';
import { formatNumber } from './report';

/** Returns the longest time that the reader takes to reject a file. */
export function malformedConf(): string {
  const times = LONG_RUNS.map(([, text]) => {
    const { seconds } = timed(() => {
      try {
        readConf('long.conf', Buffer.from(text));
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
      }
    });
    return 1000 * seconds;
  });
  return `${formatNumber(Math.max(...times))} ms`;
}
