/** `serve`: runs one node of a real cluster. */

import type { Contact } from '../../../host/base/contact';
import { InputError } from '../../../common/input-error';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { STARTING } from '../../../node/cluster/health';
import type { RunningNode as Running, ServeOptions } from '../../../server/running-node';
import { settingsWarnings } from '../../../server/config/describe-settings';
import { command } from '../../flags/command';
import { loadSettings } from '../../flags/config-file';
import { parseHostPort, parseMetricsAddress, parsePort } from '../../flags/host-port';
import { parseJoinList } from '../../flags/join-list';
import { parseRecordFlags } from '../../flags/record-flags';
import { keepHeapCompact } from '../../../server/process/compact-heap';
import { paceEngine } from '../../../server/process/pace-engine';
import { CLI_NAME } from '../../terminal/cli-name';
import { VERSION } from '../../../common/bundle';
import { onStopSignal } from '../../../os/stop-signals';
import { isolatedLookup } from '../../../server/process/isolated-lookup';
import { killIfStuck } from '../../../server/process/watchdog';
import { readServerCredentials, rejectPasswordWithRemoval } from '../../flags/credentials';
import { serveFlags } from './serve-flags';
import { redisCliCommand, ServeLog } from './serve-log';
import { PROTO_FILE } from '../../../inputs/bundled-proto';
import { quoteShellArg } from '../../../shell/shell-quote';
import { detectShell } from '../../../shell/detect-shell';
import { ZONE_NAME, ZONE_NAME_RULE } from '../../../hash-table/ring/placement/zones';
import { DRAIN_TICKS } from '../../../node/cluster/drain';

/** Wildcard listen addresses, which other nodes cannot connect to. */
const WILDCARD_HOSTS = ['0.0.0.0', '::'];

/** Every acknowledged write is already in the WAL, so ending the process then is like a crash. */
const STOP_MS_MAX = DRAIN_TICKS + 5_000;

export const serve = command({
  name: 'serve',
  words: '',
  describe: 'Run one server node',
  flags: serveFlags,
  run: async ({ nodeId, port: portText, host, dataDir, join = [], ...flags }) => {
    const port = parsePort('--port', portText);
    const grpc = parseGrpcOptions(flags.grpcPort);
    const record = parseRecordFlags(flags);
    const contacts = parseJoinList(join);
    if (flags.spare && contacts.length === 0) {
      throw new InputError(
        '--spare',
        'this flag requires --join, because the first node of a cluster cannot be a spare',
      );
    }
    const advertise = parseAdvertiseAddress(host, flags.advertise);
    const access = readServerCredentials({ host, ...flags });
    rejectPasswordWithRemoval(access.password, flags.removePassword);
    await requireNodeId(nodeId, dataDir);
    const { zone } = flags;
    if (zone !== undefined && !ZONE_NAME.test(zone)) throw new InputError('--zone', ZONE_NAME_RULE);
    const bootstrapExpect = parseBootstrapExpect(flags.bootstrapExpect, contacts, flags.spare);
    const log = new ServeLog(nodeId, flags.log);
    access.tlsFiles.watch(log.write.bind(log));
    const { RunningNode } = await import('../../../server/running-node.js');
    const settings = await loadSettings(flags.config);
    if (settings.storage?.kind === 'lsm') keepHeapCompact();
    paceEngine();
    const joining = contacts.length === 0 ? '' : `, joining ${join.join(' ')}`;
    log.write(
      'starting',
      `starting ${nodeId} on ${host}:${port} with data directory ${dataDir}${joining}`,
    );
    for (const warning of settingsWarnings(settings)) log.write('warning', `warning: ${warning}`);
    const createMetrics = flags.metricsAddr === undefined ? undefined : await loadMetrics();
    let running: Running | undefined;
    const metricsServer = await startMetricsServer(flags.metricsAddr, () => running);
    return new Promise<number>((resolve, reject) => {
      const options: ServeOptions = {
        id: nodeId,
        host,
        port,
        grpc,
        advertise,
        directory: dataDir,
        join: contacts,
        lookup: isolatedLookup(),
        bootstrapExpect,
        settings,
        isSpare: flags.spare,
        zone,
        ...access,
        removePassword: flags.removePassword,
        version: VERSION,
        createMetrics,
        record: record && {
          ...record,
          onStart: (file) => {
            log.write('recording', `recording to ${file}`, { file });
          },
          onStop: (problem) => {
            const text = `recording stopped: ${problem}; the node keeps serving`;
            log.write('recordingStopped', text, { problem });
          },
        },
        log: (event, named) => {
          log.writeEvent(event, named, () => running?.active?.status().ring);
        },
        onNotice: (event, text) => {
          log.write(event, text);
        },
        onPeerFailure: (node, refusal) => {
          if (refusal === undefined)
            log.write('unanswered', `${node} is not responding; retrying`, { node });
          else log.write('refused', `handshake with ${node} failed: ${refusal}`, { node, refusal });
        },
        onExit: (
          reason = `${nodeId} stopped because it cannot use its data directory. Fix the problem logged above, and restart.`,
        ) => {
          log.write('ended', reason);
          resolve(1);
        },
      };
      // RocksDB has no option for the mode of its files.
      process.umask(0o077);
      const node = new RunningNode(options);
      running = node;
      const stop = () => {
        log.write('stopping', `${nodeId} is stopping`);
        const timer = setTimeout(() => {
          log.write('ended', `${nodeId} could not close its files in time; check the disk`);
          resolve(1);
        }, STOP_MS_MAX);
        void node.stop().then(() => {
          clearTimeout(timer);
          log.write('stopped', `${nodeId} stopped. Run the same command to start it again.`);
          resolve(0);
        });
      };
      onStopSignal(['SIGINT', 'SIGTERM'], stop);
      killIfStuck(STOP_MS_MAX, `${nodeId} hangs in a system call and must end; check the disk\n`);
      node.started.then(() => {
        const client = redisCliCommand(port, access);
        if (grpc !== undefined) log.write('grpc', `${nodeId} serves gRPC on ${host}:${grpc.port}`);
        log.write('started', `${nodeId} is ready for clients: ${client}. Press Ctrl-C to stop.`);
        if (node.status().store!.isRebuilding && node.active!.ids().size === 1) {
          const salvage = `${CLI_NAME} salvage --data-dir ${quoteShellArg(dataDir, detectShell())}`;
          log.write(
            'salvageNeeded',
            `${nodeId} has damaged or missing data and no peer to rebuild from. Stop it and run: ${salvage}`,
          );
        }
      }, reject);
    }).finally(() => {
      metricsServer?.closeAllConnections();
      metricsServer?.close();
    });
  },
});

/** Validates `--node-id`. An ID that the data directory already holds is always valid. */
async function requireNodeId(id: string, directory: string): Promise<void> {
  if (/^[^\s\p{C}]{1,253}$/u.test(id)) return;
  const { readStoredIdentity } = await import('../../../server/host/identity-file.js');
  if (readStoredIdentity(directory)?.id === id) return;
  throw new InputError(
    '--node-id',
    'the node ID must be 1 to 253 characters without spaces, such as a hostname',
  );
}

function parseBootstrapExpect(
  text: string | undefined,
  join: readonly Contact[],
  isSpare: boolean,
): number | undefined {
  if (text === undefined) return undefined;
  const flag = '--bootstrap-expect';
  const count = parseIntegerFlag(flag, text, 1, 999);
  if (isSpare)
    throw new InputError(
      flag,
      'this flag cannot be combined with --spare, because the initial members of a cluster cannot be spares',
    );
  if (count > 1 && join.length === 0)
    throw new InputError(
      flag,
      'this flag requires --join with the address of every initial member',
    );
  return count;
}

function parseGrpcOptions(port: string | undefined): ServeOptions['grpc'] {
  if (port === undefined) return undefined;
  return { port: parsePort('--grpc-port', port), protoFile: PROTO_FILE };
}

function parseAdvertiseAddress(host: string, text: string | undefined): Contact | undefined {
  if (text !== undefined) return parseHostPort('--advertise', text);
  if (!WILDCARD_HOSTS.includes(host)) return undefined;
  throw new InputError(
    `--host ${host}`,
    'the host is a wildcard address; add --advertise host:port so that other nodes can reach this node',
  );
}

async function loadMetrics(): Promise<ServeOptions['createMetrics']> {
  const { Metrics } = await import('../../../server/metrics/metrics.js');
  return () => new Metrics();
}

/**
 * Starts the metrics HTTP server. It starts before the node, so that /healthz can report startup
 * progress.
 */
async function startMetricsServer(text: string | undefined, node: () => Running | undefined) {
  if (text === undefined) return undefined;
  const { startHttpServer } = await import('../../../server/metrics/http-server.js');
  return startHttpServer(parseMetricsAddress(text), {
    healthProblem: () => {
      const running = node();
      return running === undefined ? 'starting' : running.healthProblem();
    },
    healthWarning: () => node()?.healthWarning(),
    stopProblem: () => {
      const running = node();
      return running === undefined ? STARTING : running.stopProblem();
    },
    metrics: () => node()?.metrics(),
  });
}
