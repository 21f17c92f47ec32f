import { join } from 'node:path';
import { PACKAGE_ROOT } from '../common/bundle';

/** The definition of the gRPC API, which is bundled with the package. */
export const PROTO_FILE = join(PACKAGE_ROOT, 'proto', 'ringsim.proto');
