'use strict';
require('./built.js')('check.js');
// Keep this a literal `require`: Node.js detects named exports for `import` by static analysis.
module.exports = require('../dist/check.js');
