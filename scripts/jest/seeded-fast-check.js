/**
 * fast-check with a fixed seed, so that a commit passes or fails the same way each time. Jest maps
 * the package's name to this file, because a `jest.mock` would slow down every `require`.
 */

const fc = require('../../node_modules/fast-check/lib/fast-check');

// `make test-slow` sets this variable, and so tries new cases in every run.
if (!process.env.RINGSIM_SLOW) fc.configureGlobal({ seed: 1 });

module.exports = fc;
