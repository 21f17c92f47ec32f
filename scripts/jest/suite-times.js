'use strict';

const { appendFileSync } = require('node:fs');
const { relative } = require('node:path');

/** A jest reporter that appends each suite's seconds and path to the file RINGSIM_SUITE_TIMES. */
module.exports = class SuiteTimes {
  onTestResult({ path }, { perfStats }) {
    const line = `${(perfStats.runtime / 1000).toFixed(1)} ${relative('.', path)}\n`;
    appendFileSync(process.env.RINGSIM_SUITE_TIMES, line);
  }
};
