'use strict';

/** A jest reporter that fails the run if a test was skipped, for example for lack of a browser. */
module.exports = class FailOnSkip {
  #skipped = [];

  onTestResult({ path }, { testResults }) {
    for (const { status, fullName } of testResults) {
      if (status !== 'passed' && status !== 'failed') this.#skipped.push(`${path}: ${fullName}`);
    }
  }

  onRunComplete() {
    for (const test of this.#skipped) process.stderr.write(`Skipped: ${test}\n`);
  }

  getLastError() {
    return this.#skipped.length === 0 ? undefined : new Error('tests were skipped');
  }
};
