import { cluster, membershipProtocol, type PluginHost, runScenario } from '../../src/index';

function run(onCreate: (host: PluginHost) => void) {
  const protocol = membershipProtocol({
    name: 'mine',
    ownsNode: true,
    messages: { hello: {} },
    create(host) {
      onCreate(host);
      return { onMessage: () => undefined };
    },
  });
  return runScenario(cluster({ nodes: 3, duration: '1s' }, { protocol }));
}

test('destructured members of a host act for their own node', () => {
  const { events } = run((host) => {
    // eslint-disable-next-line @typescript-eslint/unbound-method -- plug-ins may do this
    const { self, send, setTimer } = { ...host };
    setTimer(10 * self, () => {
      send(1, { kind: 'hello', self });
    });
  });
  expect(events.where({ kind: 'sent' })).toMatchObject(
    [1, 2, 3].map((self) => ({ node: `n${self}`, message: { self } })),
  );
});

test('a host refuses to act outside a handler', () => {
  const hosts: PluginHost[] = [];
  run((host) => hosts.push(host));
  expect(() => hosts[0]!.random.below(2)).toThrow('host.random.below was called outside');
});
