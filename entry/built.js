'use strict';
const { existsSync } = require('node:fs');
const { join } = require('node:path');

/** Throws a helpful error if a bundle has not been built, as can happen after `npm link`. */
module.exports = (name) => {
  if (existsSync(join(__dirname, '..', 'dist', name))) return;
  throw new Error('ringsim is not built yet: run make, or see its docs/guides/install.md');
};
