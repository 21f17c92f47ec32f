/** Reads and writes many keys through one node, and retries requests that fail transiently. */

import { setTimeout } from 'node:timers/promises';
import { InputError } from '../../../common/input-error';
import { NO_VERSION, siblingRecord } from '../../../hash-table/data/record';
import type { RespReply } from '../../../server/client/reply-parser';
import { type ClientCredentials, RespClient } from '../../../server/client/resp-client';
import { encodeContext } from '../../../node/redis/commands/context-token';
import { withAdvice } from '../../../node/redis/commands/error-replies';
import { toByteString } from '../../../node/redis/protocol/byte-string';
import { withConnectionHint } from '../../flags/connection-flags';
import { CLI_NAME } from '../../terminal/cli-name';
import { type DumpEntry, type DumpValue, entryOf, valuesOf } from './dump-format';
import type { Contact } from '../../../host/base/contact';

const PAGE_KEYS = '1000';
const RETRIES_MAX = 7;
/** The delay before the first retry. It doubles with each retry. */
const BACKOFF_MS = 50;
/** Retries end early if no request has succeeded for this long, because each may take seconds. */
const OUTAGE_MS = 10_000;

const LACKS_ATOMIC = ['not atomic', 'upgrade pending'].map(withAdvice);

/** The cluster rejected a request, or stayed unavailable. */
export class ClusterError extends InputError {}

export class ClusterConnection {
  private succeededAt = performance.now();
  /** True until the cluster rejects a conditional write. */
  private isAtomic = true;

  private constructor(
    private readonly client: RespClient,
    readonly address: string,
    private readonly flags: string,
  ) {}

  /** @param flags see `connectionFlags` */
  static async open(
    node: Contact,
    credentials: ClientCredentials,
    flags: string,
  ): Promise<ClusterConnection> {
    const client = await withConnectionHint(RespClient.connect(node, credentials));
    return new ClusterConnection(client, `${node.host}:${node.port}`, flags);
  }

  async estimateKeys(): Promise<number> {
    return Number(String((await this.request(['DBSIZE'])).bytes));
  }

  async hasVectorClocks(): Promise<boolean> {
    try {
      await this.request(['GETSIBLINGS', 'any-key']);
      return true;
    } catch (error) {
      if (error instanceof ClusterError && error.message.includes('vector')) return false;
      throw error;
    }
  }

  /**
   * Reads every key of the cluster once. Each entry is passed on as it arrives, so that a page of
   * large values is never held in memory.
   */
  async readAll(onEntry: (entry: DumpEntry) => void, onPage: () => Promise<void>): Promise<void> {
    const read = async (key: Buffer) => {
      const values = await this.read(key.toString('latin1'));
      // There are no values if the key was deleted or has expired since it was listed.
      if (values.length > 0) onEntry(entryOf(String(key), values));
    };
    let cursor = '0';
    do {
      const [next, keys] = (await this.request(['SCAN', cursor, 'COUNT', PAGE_KEYS])).items!;
      await Promise.all(keys!.items!.map(({ bytes }) => read(bytes!)));
      await onPage();
      cursor = String(next!.bytes);
    } while (cursor !== '0');
  }

  /** Whether the key has a value, or an expiry time, that writing the entry would destroy. */
  async differsFrom(entry: DumpEntry): Promise<boolean> {
    const restored = valuesOf(entry);
    return (await this.read(toByteString(entry.key))).some(
      ({ value, expiresAt }) =>
        !restored.some((each) => each.expiresAt === expiresAt && each.value.equals(value)),
    );
  }

  /** Writes one key, unless it differs from the entry. Returns false in that case. */
  async create(entry: DumpEntry): Promise<boolean> {
    if (this.isAtomic) {
      try {
        const { bytes } = await this.request([...setCommand(entry.key, entry), 'NX']);
        return bytes !== undefined || !(await this.differsFrom(entry));
      } catch (error) {
        if (!LACKS_ATOMIC.some((cause) => String(error).includes(cause))) throw error;
        this.isAtomic = false;
      }
    }
    if (await this.differsFrom(entry)) return false;
    await this.overwrite(entry);
    return true;
  }

  /** Writes one key. Retries can reorder concurrent writes, so those must have different keys. */
  async overwrite(entry: DumpEntry): Promise<void> {
    const { key } = entry;
    const commands = valuesOf(entry)
      .reverse()
      .map((value, i) => [
        ...setCommand(key, value),
        // The oldest value overwrites the key. The others have an empty context and become siblings.
        ...(i === 0 ? [] : ['CONTEXT', encodeContext(key, siblingRecord(NO_VERSION, [], []))]),
      ]);
    await this.request(...commands);
  }

  close(): void {
    this.client.close();
  }

  /** Returns the values of a key, newest first. The key has one character for each byte. */
  private async read(key: string): Promise<DumpValue[]> {
    const { items = [] } = await this.request(['GETRECORD', key]);
    const values: DumpValue[] = [];
    for (let i = 0; i < items.length; i += 2) {
      const time = Number(String(items[i + 1]!.bytes));
      values.push({ value: items[i]!.bytes!, expiresAt: time < 0 ? undefined : time });
    }
    return values;
  }

  /** Sends commands one at a time, and returns the last reply. A retry starts from the first. */
  private async request(...commands: string[][]): Promise<RespReply> {
    for (let retries = 0; ; retries++) {
      let reply = await this.client.send(...commands[0]!);
      for (const command of commands.slice(1)) {
        if (!reply.isError) reply = await this.client.send(...command);
      }
      if (!reply.isError) {
        this.succeededAt = performance.now();
        return reply;
      }
      const problem = String(reply.bytes);
      if (problem.startsWith('ERR unknown command'))
        throw new ClusterError(
          this.address,
          `the node does not support the ${commands[0]![0]} command; upgrade the node`,
        );
      if (!/^(?:UNAVAILABLE|UNKNOWN) /.test(problem)) throw new ClusterError(this.address, problem);
      if (retries === RETRIES_MAX || performance.now() - this.succeededAt > OUTAGE_MS)
        throw new ClusterError(
          this.address,
          `${problem}; check the cluster with ${CLI_NAME} owners${this.flags}`,
        );
      await setTimeout(BACKOFF_MS << retries);
    }
  }
}

function setCommand(key: string, { value, expiresAt }: DumpValue): string[] {
  const expiry = expiresAt === undefined ? [] : ['PXAT', String(expiresAt)];
  return ['SET', toByteString(key), value.toString('latin1'), ...expiry];
}
