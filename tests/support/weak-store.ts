/** A store that loses acknowledged writes under most seeds of generated faults. */

import { pinned } from './pinned-settings';

export const WEAK = pinned(`duration: 10s
cluster: { nodes: 5, membership: swim, replication: { n: 3, r: 1, w: 1 }, storage: { kind: log } }
workload: { clients: 3, ratePerClient: 3/s, keys: 4, from: 3s, mix: { read: 50%, put: 40%, delete: 10% } }
expect: [acknowledgedWritesSurvive]
`);
