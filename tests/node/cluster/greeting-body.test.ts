import { Digest, type Field, json } from '../../../src/host/base/fields';
import type { Greeting, Profile } from '../../../src/node/cluster/greeting';
import { greetingBody } from '../../../src/node/cluster/greeting-body';

function measure(field: Field<Greeting>, body: Greeting, start: Pick<Digest, 'low' | 'high'>) {
  const digest = Object.assign(new Digest(), start);
  field.digest(body, digest);
  return [field.size(body), digest.low, digest.high];
}

test('a handshake has the size and digest of its JSON, whatever was hashed before', () => {
  const senders = ['a', 'bb'].map((id) => ({ id, host: 'h', port: 1, session: 2 }) as Profile);
  const field = greetingBody<Greeting>();
  for (const sentAt of [1, 2, 10, 3])
    for (const sender of senders)
      for (const start of [0, 1, 2, 3].map((bits) => ({ low: bits & 1, high: bits >> 1 }))) {
        const body = { sender, sentAt, wantsPeers: true, isListed: false };
        expect(measure(field, body, start)).toEqual(measure(json(), body, start));
      }
});
