import { PromiseClient } from '../../../src/api/client/promise-client';
import { failure } from '../../../src/hash-table/requests/command';
import type { CallResult } from '../../../src/node/client/cluster-client';

test.each([
  ['fail', 'OVERLOADED'],
  ['unknown', 'TIMEOUT'],
] as const)(
  'a write that congested nodes rejected, with the outcome %s, is %s',
  async (outcome, code) => {
    const submit = (_call: unknown, _timeoutMs: number, done: (result: CallResult) => void) => {
      done({ ...failure(outcome, 'overloaded'), isAbandoned: true });
    };
    const client = new PromiseClient({ submit } as never, { list: () => [] } as never, 1_000);
    await expect(client.put('k', 'v')).rejects.toMatchObject({ code });
  },
);
