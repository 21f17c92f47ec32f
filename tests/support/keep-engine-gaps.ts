/**
 * Leaves the newer built-ins in place between runs, as every command and search does. Otherwise,
 * each run of a program or a plug-in adds and removes them, which discards optimized code.
 */

import { engineGaps } from '../../src/runtime/engine-gaps';

afterAll(engineGaps().keep());
