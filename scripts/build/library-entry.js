/** Writes `dist/index.js`. It lists each export, because Node.js finds them by static analysis. */

const { writeFileSync } = require('node:fs');
const { library } = require('../../dist/core.js');

const lines = [
  "'use strict';",
  "const { library } = require('./core.js');",
  "Object.defineProperty(exports, '__esModule', { value: true });",
  ...Object.keys(library).map((name) => `exports.${name} = library.${name};`),
];
writeFileSync('dist/index.js', `${lines.join('\n')}\n`);
