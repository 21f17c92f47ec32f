/** Import this before the CLI, which reads its program name from `process.argv` once. */

import { APPLICATION } from './cli-program';

process.argv.splice(1, 0, APPLICATION);
