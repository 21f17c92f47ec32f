/**
 * Implements the RESP server's `KeyValueStore` interface with a node's request router and
 * cluster-wide key scan.
 */

import type { ClientRequest, RoutedResult } from '../node/requests/eventual/eventual-engine';
import type { Change } from '../node/data/change';
import type { ChangeResponse } from '../node/requests/linearizable/messages';
import type { StoredRecord } from '../node/data/record';
import type { ChangeAnswer, StoreResult, KeyPage, KeyValueStore } from './key-value-store';
import type { ServingNode } from './serving-node';

type Done = (answer: StoreResult) => void;

export class RouterStore implements KeyValueStore {
  constructor(private readonly node: ServingNode) {}

  read(key: string, done: Done): void {
    this.submit({ operation: 'read', key, value: '' }, done);
  }

  put(
    key: string,
    value: string,
    expiresAt: number | undefined,
    done: Done,
    context?: StoredRecord,
  ): void {
    this.submit({ operation: 'put', key, value, expiresAt, context }, done);
  }

  remove(key: string, done: Done): void {
    this.submit({ operation: 'delete', key, value: '' }, done);
  }

  change(key: string, change: Change, done: (answer: ChangeAnswer) => void): void {
    this.node.execute('change', { key, change }, (response) => {
      done(toChangeAnswer(response));
    });
  }

  scan(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    this.node.execute('scan', { from, count }, done);
  }

  count(done: (keys: number | undefined) => void): void {
    this.node.execute('count', undefined, done);
  }

  info(): ReturnType<KeyValueStore['info']> {
    const { keys, expiring } = this.node.status().store!;
    return { Keyspace: { db0: `keys=${keys},expires=${expiring},avg_ttl=0` } };
  }

  private submit(request: ClientRequest, done: Done): void {
    this.node.execute('route', request, (result) => {
      done(toStoreResult(request, result));
    });
  }
}

export function toStoreResult(
  { operation }: Pick<ClientRequest, 'operation'>,
  {
    outcome,
    reason,
    value,
    expiresAt,
    siblings,
  }: Omit<RoutedResult, 'reason' | 'version'> & { reason: string },
): StoreResult {
  if (outcome === 'ok')
    return { outcome, value: operation === 'read' ? value : '', expiresAt, siblings };
  if (outcome === 'unknown') return { outcome, reason };
  return reason === 'no such key'
    ? { outcome: 'missing', siblings }
    : { outcome: 'failed', reason };
}

export function toChangeAnswer({ outcome, reason, result }: ChangeResponse): ChangeAnswer {
  if (outcome === 'ok') return { outcome, result: result! };
  return { outcome: outcome === 'fail' ? 'failed' : outcome, reason };
}
