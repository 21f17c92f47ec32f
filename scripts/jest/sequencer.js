/**
 * Orders and shards the suites by their recorded times. Jest starts the slowest first, but knows the
 * times only of earlier runs, so in a fresh clone a slow suite could start last and run alone.
 */

const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

const ROOT = join(__dirname, '../..');
const file = process.env.RINGSIM_SLOW ? 'tests/slow-times.txt' : 'tests/suite-times.txt';
const lines = readFileSync(join(ROOT, file), 'utf8').matchAll(/^(\S+) (.+)$/gm);
const milliseconds = new Map([...lines].map(([, time, path]) => [join(ROOT, path), time * 1000]));

module.exports = class extends Sequencer {
  // This method is private to jest, whose version is pinned.
  time(test) {
    return milliseconds.get(test.path) ?? super.time(test);
  }

  /** Gives each suite, slowest first, to the shard with the least work. Every host must agree. */
  shard(tests, { shardIndex, shardCount }) {
    const timeOf = ({ path }) => milliseconds.get(path) ?? 1000;
    const loads = Array.from({ length: shardCount }, () => 0);
    return tests
      .toSorted((a, b) => timeOf(b) - timeOf(a) || (a.path < b.path ? -1 : 1))
      .filter((test) => {
        const lightest = loads.indexOf(Math.min(...loads));
        loads[lightest] += timeOf(test);
        return lightest === shardIndex - 1;
      });
  }
};
