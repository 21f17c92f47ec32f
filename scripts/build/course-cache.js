/** Runs scenarios of both assignments, and saves the bytecode that they needed for later runs. */

const { mkdtempSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join, resolve } = require('node:path');
const loadBundle = require('../../entry/code-cache.js');

const course = loadBundle(resolve('dist/course.js'));
const out = mkdtempSync(join(tmpdir(), 'ringsim-cache-'));
const files = ['testcases/singlefailure.conf', 'testcases/read.conf', 'testcases/create.conf'];
course.exports.main({ files, out }).then(() => {
  rmSync(out, { recursive: true });
  course.saveCache();
  // A scenario that loses points is for the tests to report, and must not fail the build.
  process.exitCode = 0;
});
