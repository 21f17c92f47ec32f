import type { ProcessLink } from '../process-host';
import type { Services } from '../services';

// eslint-disable-next-line @typescript-eslint/no-require-imports -- the runtime provides this module
export const link = require('ringsim:process') as ProcessLink<Services>;
