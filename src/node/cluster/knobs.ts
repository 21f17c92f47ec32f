/** Lists the knobs of a node and of the client library. The imports load all that declare one. */

import { DECLARED_KNOBS, type Knob } from '../../host/knob';
import '../client/cluster-client';
import './client-service/admission-control';
import './client-service/connection-queue';
import './cluster-node';

export const KNOBS: ReadonlyMap<string, Knob> = DECLARED_KNOBS;
