/** The tests' environment, which also records each suite in a file under `.build/coverage`. */

const { mkdirSync, rmSync } = require('node:fs');
const { dirname, join, relative } = require('node:path');
const Environment = require('../jest/environment');
const record = require('./recorder');

const ROOT = join(__dirname, '../..');

module.exports = class extends Environment {
  #recorder;

  /** @param {ConstructorParameters<typeof Environment>} args */
  constructor(...args) {
    const file = join(ROOT, '.build/coverage', `${relative(ROOT, args[1].testPath)}.jsonl`);
    mkdirSync(dirname(file), { recursive: true });
    rmSync(file, { force: true });
    // The suite's `process.env` is a copy, which the base class makes.
    process.env['RINGSIM_COVERAGE_FILE'] = file;
    process.env['NODE_OPTIONS'] = `--require ${JSON.stringify(require.resolve('./child'))}`;
    super(...args);
    this.#recorder = record(file);
  }

  /** @override */
  async teardown() {
    this.#recorder.stop();
    await super.teardown();
  }
};
