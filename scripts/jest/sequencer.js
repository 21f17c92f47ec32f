/**
 * Jest starts the suites that failed, then those with no known time, then the slowest. It knows the
 * times only of earlier runs, so in a fresh clone a slow suite could start last and run alone.
 */

const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

const ROOT = join(__dirname, '../..');
const lines = readFileSync(join(ROOT, 'tests/suite-times.txt'), 'utf8').matchAll(/^(\S+) (.+)$/gm);
const milliseconds = new Map([...lines].map(([, time, path]) => [join(ROOT, path), time * 1000]));

module.exports = class extends Sequencer {
  // This method is private to jest, whose version is pinned.
  time(test) {
    return milliseconds.get(test.path) ?? super.time(test);
  }
};
