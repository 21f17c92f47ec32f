/** The flags of `serve`. */

import type { Argv } from 'yargs';
import { withRecordFlags } from '../../flags/record-flags';
import { LOG_FORMATS } from './serve-log';
import { switchFlag, textFlag } from '../../flags/flag-types';

export function serveFlags(flags: Argv) {
  return withNetworkFlags(
    withRecordFlags(flags)
      .options({
        'node-id': textFlag('Unique name of this node, such as its hostname', {
          demandOption: true,
        }),
        port: textFlag('TCP port for both clients and other nodes', { demandOption: true }),
        'data-dir': textFlag('Data directory; created if it does not exist', {
          demandOption: true,
        }),
        join: textFlag(
          'Comma-separated addresses of the nodes to join, as host:port or host:first-last; a DNS name may have several addresses. Without this flag, a node with no data starts a new cluster',
          { array: true },
        ),
        'bootstrap-expect': textFlag(
          'Number of nodes to wait for before forming a new cluster; --join must list all of them',
        ),
        spare: switchFlag(
          'Join as a spare node, which owns no token ranges until you run "owners add" or "owners replace"',
        ),
        zone: textFlag(
          "Zone of this node, such as its rack. A key's replicas are placed in different zones",
        ),
        config: textFlag(
          'YAML file whose "cluster" section overrides the default (production) settings',
        ),
        'grpc-port': textFlag(
          'TCP port for gRPC clients, on the address of --host; disabled by default',
        ),
        'metrics-addr': textFlag(
          'HTTP address for /healthz, /may-stop and /metrics, as host:port or a port on localhost; disabled by default',
        ),
        log: {
          choices: LOG_FORMATS,
          default: 'text',
          requiresArg: true,
          describe: 'Log format: "text", or "json" for one JSON object per line',
        } as const,
      })
      .example('$0 serve --node-id n1 --port 7001 --data-dir d1', 'Start a new cluster')
      .example('redis-cli -p 7001 set greeting hello', 'Write a key with a Redis client'),
  );
}

/** Adds the flags for addresses, authentication and TLS. */
function withNetworkFlags<Flags>(flags: Argv<Flags>) {
  return flags.options({
    host: textFlag(
      'Address to listen on; a non-loopback address requires a password, a secret and TLS',
      { default: 'localhost' },
    ),
    advertise: textFlag(
      'Address (host:port) that other nodes use to reach this node; by default, --host and --port',
    ),
    'password-file': textFlag(
      'File containing the password that clients send with AUTH; by default, the password is read from RINGSIM_PASSWORD',
    ),
    'remove-password': switchFlag('Start without a password, although the node had one'),
    'secret-file': textFlag(
      'File containing the shared cluster secret (at least 16 characters); by default, the secret is read from RINGSIM_SECRET',
    ),
    'tls-cert': textFlag(
      "PEM file containing this node's certificate; makes TLS mandatory for clients and other nodes",
    ),
    'tls-key': textFlag('PEM file containing the private key for --tls-cert'),
    'tls-ca': textFlag(
      'PEM file containing the CA certificate used to verify other nodes; by default, their certificates are not verified',
    ),
    'allow-plaintext': switchFlag('Allow a non-loopback --host without TLS'),
  });
}
