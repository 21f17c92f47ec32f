/**
 * Starts stopped clusters that earlier releases wrote, one for each format of `node.json`: 0.2 wrote
 * format 1, 0.3 formats 2 and 3, and 0.9 format 4. Their nodes were killed. Never regenerate them.
 */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSettings } from '../../src/server/config/settings';
import { tempDirectoryPerTest } from '../support/cli-program';
import { freePort } from '../support/free-port';
import { call, until } from '../support/node-client';
import { RealNodes } from '../support/real-nodes';
import { sweep } from '../support/trials';
import { STORED_KEYS } from './support/stored-keys';

const NUMBERS = [1, 2, 3];

const a = tempDirectoryPerTest();

/** Replaces the addresses in a copied `node.json`, because their ports may be in use. */
function movePorts(number: number, ports: readonly number[]): void {
  const file = a.here.at(`node${number}`, 'node.json');
  const identity = JSON.parse(readFileSync(file, 'utf8')) as {
    address?: { port: number };
    peers: { number: number; port: number }[];
  };
  if (identity.address !== undefined) identity.address.port = ports[number - 1]!;
  for (const peer of identity.peers) peer.port = ports[peer.number - 1]!;
  writeFileSync(file, JSON.stringify(identity));
}

test.each(sweep([1, 4], [2, 3]))('a cluster of format %d serves its keys', async (format) => {
  cpSync(join(__dirname, 'stored', 'clusters', `format-${format}`), a.here.at('.'), {
    recursive: true,
  });
  const settings = readSettings('config.yaml', readFileSync(a.here.at('config.yaml')));
  const ports = [await freePort(), await freePort(), await freePort()];
  const nodes = new RealNodes();
  try {
    const running = [];
    for (const number of NUMBERS) {
      movePorts(number, ports);
      const directory = a.here.at(`node${number}`);
      const zone = format === 4 ? 'abc'[number - 1] : undefined;
      const port = ports[number - 1]!;
      running.push(nodes.start(number, { directory, port, zone, settings, join: [] }));
    }
    for (const node of await Promise.all(running)) {
      expect(node.status().store).toMatchObject({ isRebuilding: false });
      await until(() => node.status().members.length === 3 && node.healthProblem() === undefined);
    }
    for (const port of ports) {
      for (const [key, value] of STORED_KEYS) expect(await call(port, 'GET', key)).toBe(value);
      expect(await call(port, 'SET', 'new', 'value')).toBe('OK');
    }
    if (settings.store!.atomic === true) expect(await call(ports[0]!, 'INCR', 'counter')).toBe(42);
  } finally {
    await nodes.end();
  }
});
