/** `serve`: runs one node of a real cluster. */

import type { Contact } from '../node/cluster/identity';
import { InputError } from '../scenario/input-error';
import type { RunningNode as Running, ServeOptions } from '../server/running-node';
import { command } from './command';
import { firstBytes, yamlReader } from './load-scenario';
import { placeIn, portOf } from './place';
import { PROGRAM, VERSION } from './program-name';
import { accessOf } from './serve-access';
import { serveFlags } from './serve-flags';
import { ServeLog } from './serve-log';
import { shellWord } from './shell';
import { thisShell } from './this-shell';

/** Wildcard listen addresses, which other nodes cannot connect to. */
const ANYWHERE = ['0.0.0.0', '::'];

export const serve = command({
  name: 'serve',
  words: '',
  describe: 'Run a node of a real cluster',
  flags: serveFlags,
  run: async ({ nodeId, port: given, host, dataDir, join = [], seed = [], ...flags }) => {
    const port = portOf('--port', given);
    const contacts = [...join, ...seed]
      .flatMap((list) => list.split(','))
      .map((text) => placeIn('--join', text));
    if (flags.spare && contacts.length === 0) {
      throw new InputError(
        '--spare',
        'requires --join, because the first node of a cluster must be an owner',
      );
    }
    const advertise = advertised(host, flags.advertise);
    const access = accessOf({ host, ...flags });
    requireNodeId(nodeId);
    const bootstrapExpect = expectedNodes(flags.bootstrapExpect, contacts, flags.spare);
    const { RunningNode } = await import('../server/running-node.js');
    const settings = await settingsIn(flags.config);
    const log = new ServeLog(nodeId, flags.log);
    const found = contacts.length === 0 ? '' : `, joining ${[...join, ...seed].join(' ')}`;
    log.say('starting', `starting ${nodeId} on ${host}:${port}, data in ${dataDir}${found}`);
    const createMetrics = flags.metricsAddr === undefined ? undefined : await loadMetrics();
    let running: Running | undefined;
    const watching = await watchOn(flags.metricsAddr, () => running);
    return new Promise<number>((resolve, reject) => {
      const options: ServeOptions = {
        id: nodeId,
        host,
        port,
        advertise,
        folder: dataDir,
        join: contacts,
        bootstrapExpect,
        settings,
        isSpare: flags.spare,
        ...access,
        version: VERSION,
        createMetrics,
        log: (event, named) => {
          log.sayEvent(event, named, () => running?.active?.status().ring);
        },
        waits: (node, refusal) => {
          if (refusal === undefined)
            log.say('unanswered', `${node} is not responding; retrying`, { node });
          else log.say('refused', `handshake with ${node} failed: ${refusal}`, { node, refusal });
        },
        ended: (
          reason = `${nodeId} stopped because its disk failed. Repair the disk and restart.`,
        ) => {
          log.say('ended', reason);
          resolve(1);
        },
      };
      const node = new RunningNode(options);
      running = node;
      const stop = () => {
        void node.stop().then(() => {
          log.say('stopped', `${nodeId} stopped. Run the same command to start it again.`);
          resolve(0);
        });
      };
      process.once('SIGINT', stop);
      process.once('SIGTERM', stop);
      node.started.then(() => {
        const tls = access.certificates === undefined ? '' : ' --tls';
        const password = access.password === undefined ? '' : ' --askpass';
        const client = `redis-cli -p ${port}${tls}${password}`;
        log.say('started', `${nodeId} is ready for clients: ${client}. Press Ctrl-C to stop.`);
        if (node.status().store!.isRebuilding && node.active!.keeper.peers.present.length === 0) {
          const salvage = `${PROGRAM} salvage --data-dir ${shellWord(dataDir, thisShell())}`;
          log.say(
            'salvageNeeded',
            `${nodeId} has damaged or missing data and no peer to rebuild from. Stop it and run: ${salvage}`,
          );
        }
      }, reject);
    }).finally(() => {
      watching?.closeAllConnections();
      watching?.close();
    });
  },
});

/** For backward compatibility, an ID that ends in a number may contain any character. */
function requireNodeId(id: string): void {
  if (id.length <= 253 && /^[^\s\p{C}]+$|[1-9][0-9]*$/u.test(id)) return;
  throw new InputError(
    '--node-id',
    'must be 1 to 253 characters without spaces, such as a hostname',
  );
}

function expectedNodes(
  text: string | undefined,
  join: readonly Contact[],
  isSpare: boolean,
): number | undefined {
  if (text === undefined) return undefined;
  const flag = '--bootstrap-expect';
  if (!/^[1-9][0-9]{0,2}$/.test(text))
    throw new InputError(flag, 'must be a number of nodes from 1 to 999');
  if (isSpare)
    throw new InputError(
      flag,
      'cannot be combined with --spare, because founding nodes are owners',
    );
  if (text !== '1' && join.length === 0)
    throw new InputError(flag, 'requires --join with the address of every founding node');
  return Number(text);
}

function advertised(host: string, text: string | undefined): Contact | undefined {
  if (text !== undefined) return placeIn('--advertise', text);
  if (!ANYWHERE.includes(host)) return undefined;
  throw new InputError(
    `--host ${host}`,
    'is a wildcard address; add --advertise host:port so that other nodes can reach this node',
  );
}

async function loadMetrics(): Promise<ServeOptions['createMetrics']> {
  const { Metrics } = await import('../server/watch/metrics.js');
  return () => new Metrics();
}

/** Starts before the node does, so that /healthz can report startup progress. */
async function watchOn(text: string | undefined, node: () => Running | undefined) {
  if (text === undefined) return undefined;
  const { serveWatch } = await import('../server/watch/watch-server.js');
  const place = text.includes(':')
    ? placeIn('--metrics-addr', text)
    : { host: 'localhost', port: portOf('--metrics-addr', text) };
  return serveWatch(place, {
    trouble: () => {
      const running = node();
      return running === undefined ? 'starting' : running.trouble();
    },
    metrics: () => node()?.metrics(),
  });
}

async function settingsIn(file: string | undefined) {
  const { defaultSettings, readSettings } = await import('../server/settings.js');
  if (file === undefined) return defaultSettings();
  return readSettings(file, firstBytes(file, yamlReader().YAML_BYTES_MAX, 'a config file'));
}
