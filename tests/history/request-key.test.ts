import { requestKey } from '../../src/history/request-key';
import { CLIENTS_MAX } from '../../src/host/base/address';

test('request keys are unique even for the largest client and request numbers', () => {
  const clients = [0, 1, CLIENTS_MAX, CLIENTS_MAX + 1, 0xffff_ffff];
  const requests = [0, 1, 2, 0x1_0000_0001, Number.MAX_SAFE_INTEGER - 1, Number.MAX_SAFE_INTEGER];
  const names = clients.flatMap((client) =>
    requests.map((request) => requestKey({ client, request })),
  );
  expect(new Set(names).size).toBe(names.length);
});
