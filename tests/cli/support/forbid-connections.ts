import { RespClient } from '../../../src/server/client/resp-client';

/**
 * Makes client connections fail until mocks are restored, so that a test of invalid arguments
 * cannot reach a real node on the default port.
 */
export function forbidConnections(): void {
  jest.spyOn(RespClient, 'connect').mockRejectedValue(new Error('unexpected connection'));
}
