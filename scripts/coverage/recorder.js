/** Records which functions a thread executes, with V8's binary coverage. */

const { appendFileSync } = require('node:fs');
const { Session } = require('node:inspector');

const OWN_FILE = /\/(src\/.*\.ts|dist\/(ringsim|course|core|client|check|jest)\.js)$/;
/** The runtime of simulated programs is evaluated from text, so only its size identifies it. */
const RUNTIME_LENGTH_MIN = 1_000_000;

/**
 * Starts to record. Each flush appends the scripts of ringsim that have run since the last one to
 * `file`, as JSON lines of the type `Recorded` in `functions.ts`.
 * @param {string} file
 */
module.exports = (file) => {
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: false, detailed: false });
  /** By script ID. V8 reports the range of a whole script only once. */
  const lengths = new Map();

  /** @param {import('node:inspector').Profiler.ScriptCoverage} script */
  function lineOf({ scriptId, url, functions }) {
    const ranges = functions.flatMap((each) => each.ranges).filter(({ count }) => count > 0);
    if (!lengths.has(scriptId)) lengths.set(scriptId, functions[0]?.ranges[0]?.endOffset);
    const length = lengths.get(scriptId);
    const isOwn = OWN_FILE.test(url) || length >= RUNTIME_LENGTH_MIN;
    const starts = ranges.map(({ startOffset }) => startOffset);
    return isOwn && ranges.length > 0 ? `${JSON.stringify({ url, length, starts })}\n` : '';
  }

  // A session on its own thread answers synchronously.
  const flush = () =>
    session.post('Profiler.takePreciseCoverage', (error, coverage) => {
      if (!error) appendFileSync(file, coverage.result.map(lineOf).join(''));
    });
  return {
    flush,
    stop() {
      flush();
      session.post('Profiler.stopPreciseCoverage');
      session.disconnect();
    },
  };
};
