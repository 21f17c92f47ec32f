/** Reads and writes many keys through one node, and retries requests that fail transiently. */

import { setTimeout } from 'node:timers/promises';
import { InputError } from '../../../common/input-error';
import type { RespReply } from '../../../server/client/reply-parser';
import { type ClientCredentials, RespClient } from '../../../server/client/resp-client';
import { toByteString } from '../../../server/resp/reply';
import { withConnectionHint } from '../../flags/connection-flags';
import type { HostPort } from '../../flags/host-port';
import { PROGRAM } from '../../process/program-name';
import type { DumpEntry } from './dump-format';

const PAGE_KEYS = '1000';
const RETRIES_MAX = 7;
/** The delay before the first retry. It doubles with each retry. */
const BACKOFF_MS = 50;
/** Retries end early if no request has succeeded for this long, because each may take seconds. */
const OUTAGE_MS = 10_000;

/** The cluster rejected a request, or stayed unavailable. */
export class ClusterError extends InputError {}

export class ClusterConnection {
  private succeededAt = performance.now();

  private constructor(
    private readonly client: RespClient,
    readonly address: string,
  ) {}

  static async open(node: HostPort, credentials: ClientCredentials): Promise<ClusterConnection> {
    const client = await withConnectionHint(RespClient.connect(node, credentials));
    return new ClusterConnection(client, `${node.host}:${node.port}`);
  }

  async estimateKeys(): Promise<number> {
    return Number(String((await this.request('DBSIZE')).bytes));
  }

  /**
   * Reads every key of the cluster once. Each entry is passed on as it arrives, so that a page of
   * large values is never held in memory.
   */
  async readAll(onEntry: (entry: DumpEntry) => void, onPage: () => Promise<void>): Promise<void> {
    const read = async (key: Buffer) => {
      const [value, expiry] = (await this.request('GETRECORD', key.toString('latin1'))).items ?? [];
      // The key was deleted or has expired since it was listed.
      if (value === undefined) return;
      const time = Number(String(expiry!.bytes));
      onEntry({ key: String(key), value: value.bytes!, expiresAt: time < 0 ? undefined : time });
    };
    let cursor = '0';
    do {
      const [next, keys] = (await this.request('SCAN', cursor, 'COUNT', PAGE_KEYS)).items!;
      await Promise.all(keys!.items!.map(({ bytes }) => read(bytes!)));
      await onPage();
      cursor = String(next!.bytes);
    } while (cursor !== '0');
  }

  /** Writes one key. Retries can reorder concurrent writes, so those must have different keys. */
  async write({ key, value, expiresAt }: DumpEntry): Promise<void> {
    const expiry = expiresAt === undefined ? [] : ['PXAT', String(expiresAt)];
    await this.request('SET', toByteString(key), value.toString('latin1'), ...expiry);
  }

  close(): void {
    this.client.close();
  }

  private async request(...command: string[]): Promise<RespReply> {
    for (let retries = 0; ; retries++) {
      const reply = await this.client.send(...command);
      if (!reply.isError) {
        this.succeededAt = performance.now();
        return reply;
      }
      const problem = String(reply.bytes);
      if (problem.startsWith('ERR unknown command'))
        throw new ClusterError(
          this.address,
          `the node does not support the ${command[0]} command; upgrade the node`,
        );
      if (!/^(?:UNAVAILABLE|UNKNOWN) /.test(problem)) throw new ClusterError(this.address, problem);
      if (retries === RETRIES_MAX || performance.now() - this.succeededAt > OUTAGE_MS)
        throw new ClusterError(
          this.address,
          `${problem}; check the cluster with ${PROGRAM} owners`,
        );
      await setTimeout(BACKOFF_MS << retries);
    }
  }
}
