/** The flags of `serve`. */

import type { Argv } from 'yargs';
import { withRecordFlags } from '../../flags/record-flags';
import { LOG_FORMATS } from './serve-log';

export function serveFlags(flags: Argv) {
  return withNetworkFlags(
    withRecordFlags(flags)
      .option('node-id', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'Unique name of this node, such as its hostname',
      } as const)
      .option('port', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'TCP port for both clients and other nodes',
      } as const)
      .option('data-dir', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'Data directory; created if it does not exist',
      } as const)
      .option('join', {
        alias: 'seed',
        type: 'string',
        array: true,
        requiresArg: true,
        describe:
          'Comma-separated addresses of the nodes to join, as host:port or host:first-last; a DNS name may have several addresses. Without this flag, a node with no data starts a new cluster',
      } as const)
      .option('bootstrap-expect', {
        type: 'string',
        requiresArg: true,
        describe:
          'Number of nodes to wait for before forming a new cluster; --join must list all of them',
      } as const)
      .option('spare', {
        type: 'boolean',
        default: false,
        describe:
          'Join as a spare node, which owns no token ranges until you run "owners add" or "owners replace"',
      } as const)
      .option('config', {
        type: 'string',
        requiresArg: true,
        describe: 'YAML file whose "cluster" section overrides the default (production) settings',
      } as const)
      .option('grpc-port', {
        type: 'string',
        requiresArg: true,
        describe: 'TCP port for gRPC clients, on the address of --host; disabled by default',
      } as const)
      .option('metrics-addr', {
        alias: 'watch',
        type: 'string',
        requiresArg: true,
        describe:
          'HTTP address for /healthz and /metrics, as host:port or a port on localhost; disabled by default',
      } as const)
      .option('log', {
        choices: LOG_FORMATS,
        default: 'text',
        requiresArg: true,
        describe: 'Log format: "text" (alias: "words"), or "json" for one JSON object per line',
      } as const)
      .example('$0 serve --node-id n1 --port 7001 --data-dir d1', 'Start a new cluster')
      .example('redis-cli -p 7001 set greeting hello', 'Write a key with a Redis client'),
  );
}

/** Adds the flags for addresses, authentication and TLS. */
function withNetworkFlags<Flags>(flags: Argv<Flags>) {
  return flags
    .option('host', {
      type: 'string',
      default: 'localhost',
      requiresArg: true,
      describe: 'Address to listen on; a non-loopback address requires a password and a secret',
    } as const)
    .option('advertise', {
      type: 'string',
      requiresArg: true,
      describe:
        'Address (host:port) that other nodes use to reach this node; by default, --host and --port',
    } as const)
    .option('password-file', {
      type: 'string',
      requiresArg: true,
      describe:
        'File containing the password that clients send with AUTH; by default, the password is read from RINGSIM_PASSWORD',
    } as const)
    .option('secret-file', {
      type: 'string',
      requiresArg: true,
      describe:
        'File containing the shared cluster secret (at least 16 characters); by default, the secret is read from RINGSIM_SECRET',
    } as const)
    .option('tls-cert', {
      type: 'string',
      requiresArg: true,
      describe:
        "PEM file containing this node's certificate; makes TLS mandatory for clients and other nodes",
    } as const)
    .option('tls-key', {
      type: 'string',
      requiresArg: true,
      describe: 'PEM file containing the private key for --tls-cert',
    } as const)
    .option('tls-ca', {
      type: 'string',
      requiresArg: true,
      describe:
        'PEM file containing the CA certificate used to verify other nodes; by default, their certificates are not verified',
    } as const);
}
