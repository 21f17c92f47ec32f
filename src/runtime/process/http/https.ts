/** The module `https`. Clients create an agent even if they only ever send plain HTTP. */

import { rejectApi } from '../unsupported';
import { Agent as PlainAgent } from './http-agent';

class Agent extends PlainAgent {
  override defaultPort = 443;
  override protocol = 'https:';

  override createConnection(): never {
    rejectApi('https.Agent.createConnection');
  }
}

export const https = { Agent };
