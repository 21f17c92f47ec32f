/** The module `http`. It reaches the network only through the module `net`. */

import { Agent, globalAgent } from './http-agent';
import { ClientRequest } from './http-client';
import { IncomingMessage } from './http-incoming';
import { OutgoingMessage, validateHeaderName, validateHeaderValue } from './http-outgoing';
import { Server, ServerResponse } from './http-server';

export const http = Object.defineProperty(
  {
    Agent,
    ClientRequest,
    IncomingMessage,
    OutgoingMessage,
    Server,
    ServerResponse,
    validateHeaderName,
    validateHeaderValue,
    createServer: (...args: unknown[]) => new Server(...args),
    request: (...args: unknown[]) => new ClientRequest(...args),
    get: (...args: unknown[]) => new ClientRequest(...args).end(),
  },
  'globalAgent',
  { ...globalAgent, enumerable: true, configurable: true },
);

for (const name of ['WebSocket', 'CloseEvent', 'MessageEvent'])
  Object.defineProperty(http, name, {
    configurable: true,
    get: (): unknown => Reflect.get(globalThis, name),
  });
