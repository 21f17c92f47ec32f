/** What `serve` takes. */

import type { Argv } from 'yargs';
import { LOG_FORMS } from './serve-log';

export function serveFlags(flags: Argv) {
  return withAccess(
    flags
      .option('node-id', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'Unique name, such as the hostname',
      } as const)
      .option('port', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'Where nodes and clients reach it',
      } as const)
      .option('data-dir', {
        type: 'string',
        demandOption: true,
        requiresArg: true,
        describe: 'The folder that it stores in',
      } as const)
      .option('join', {
        type: 'string',
        array: true,
        requiresArg: true,
        describe: 'Cluster nodes: host:port,host:port',
      } as const)
      .option('seed', {
        type: 'string',
        array: true,
        requiresArg: true,
        describe: 'The same as --join',
      } as const)
      .option('bootstrap-expect', {
        type: 'string',
        requiresArg: true,
        describe: 'Number of nodes in a new cluster',
      } as const)
      .option('spare', {
        type: 'boolean',
        default: false,
        describe: 'Join, but own nothing until told to',
      } as const)
      .option('config', {
        type: 'string',
        requiresArg: true,
        describe: 'Settings of the cluster, in YAML',
      } as const)
      .option('metrics-addr', {
        alias: 'watch',
        type: 'string',
        requiresArg: true,
        describe: 'A port for /healthz and /metrics',
      } as const)
      .option('log', {
        choices: LOG_FORMS,
        default: 'text',
        requiresArg: true,
        describe: 'How it tells what happens',
      } as const)
      .example('$0 serve --node-id n1 --port 7001 --data-dir d1', 'Found a cluster')
      .example('redis-cli -p 7001 set greeting hello', 'Talk to it'),
  );
}

/** Who may come in, and how. */
function withAccess<Flags>(flags: Argv<Flags>) {
  return flags
    .option('host', {
      type: 'string',
      default: 'localhost',
      requiresArg: true,
      describe: 'The address that it listens on',
    } as const)
    .option('advertise', {
      type: 'string',
      requiresArg: true,
      describe: 'Where other nodes reach it: host:port',
    } as const)
    .option('password-file', {
      type: 'string',
      requiresArg: true,
      describe: 'Has what clients give to AUTH',
    } as const)
    .option('secret-file', {
      type: 'string',
      requiresArg: true,
      describe: 'Has what all nodes know',
    } as const)
    .option('tls-cert', {
      type: 'string',
      requiresArg: true,
      describe: 'Its certificate: all speak TLS then',
    } as const)
    .option('tls-key', {
      type: 'string',
      requiresArg: true,
      describe: 'The key of the certificate',
    } as const)
    .option('tls-ca', {
      type: 'string',
      requiresArg: true,
      describe: 'Who signs certificates of nodes',
    } as const);
}
