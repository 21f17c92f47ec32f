/**
 * The sources of a small store and a small protocol, each with a choice of bugs. A line that ends in a
 * semicolon is one whole statement, so a test can make each of them report that it runs.
 */

export interface Variant {
  readonly bug: string;
  readonly isAsync?: boolean;
  readonly hasDisk?: boolean;
}

export const storeSource = ({ bug, isAsync, hasDisk }: Variant) => `
const { fields, keyValueStore } = require('ringsim');
const BUG = '${bug}';
const entry = { key: fields.text(64), stamp: fields.integer, value: fields.optional(fields.text(999)) };
module.exports = keyValueStore({
  name: 'small', transparent: true, ${isAsync ? 'async: true,' : ''} operations: ['put', 'read', 'delete'],
  ${hasDisk ? 'records: { saved: { fields: entry } },' : ''}
  messages: { write: { fields: { id: fields.counter, ...entry } }, copy: { fields: entry }, done: { fields: { id: fields.counter } } },
  create(host, { timeoutTicks }) {
    const table = new Map();
    const waiting = new Map();
    let lastId = host.boot * 1e6;
    function keep({ key, stamp, value }) {
      if (BUG !== 'keeps the last' && table.get(key)?.stamp >= stamp) return;
      table.set(key, { stamp, value });
      if (BUG === 'has no tombstones' && value === undefined) table.delete(key);
    }
    function finish(id, result) {
      const { respond } = waiting.get(id) ?? {};
      waiting.delete(id);
      if (respond) respond(result);
    }
    for (const saved of host.disk.recovered) {
      keep(BUG === 'garbles its disk' ? { ...saved, stamp: saved.stamp + 1e7, value: 'v0' } : saved);
      if (BUG === 'forgets deletes' && saved.value === undefined) table.delete(saved.key);
    }
    return {
      onOperation({ type, key, value, quorum }, respond) {
        const found = table.get(key)?.value;
        if (type === 'read') return respond(found === undefined ? 'notFound' : 'ok', found);
        const id = ++lastId;
        waiting.set(id, { respond, needed: BUG === 'needs one reply' ? 1 : quorum });
        const write = { kind: 'write', id, key, stamp: host.wallNow() * 100 + host.self, value: type === 'put' ? value : undefined };
        for (const to of host.replicasOf(key)) host.send(to, write);
        host.setTimer(timeoutTicks, () => {
          if (BUG !== 'is silent after a timeout') finish(id, 'unknown');
        });
      },
      onMessage(from, message) {
        if (message.kind === 'done') {
          if (waiting.has(message.id) && --waiting.get(message.id).needed === 0) finish(message.id, 'ok');
          return;
        }
        keep(message);
        ${hasDisk ? "host.disk.append({ kind: 'saved', key: message.key, stamp: message.stamp, value: message.value });" : ''}
        if (message.kind === 'write') host.send(from, { kind: 'done', id: message.id });
      },
      onMembershipChange() {
        for (const [key, held] of table) {
          if (BUG !== 'never copies') for (const to of host.replicasOf(key)) host.send(to, { kind: 'copy', key, ...held });
          if (BUG === 'drops at once' && !host.replicasOf(key).includes(host.self)) table.delete(key);
        }
      },
      stored: () => Array.from(table, ([key, { value }]) => [key, value]),
      inspect: () => Object.fromEntries(table),
    }
  },
})`;

export const protocolSource = ({ bug, isAsync }: Variant) => `
const { fields, membershipProtocol } = require('ringsim');
const BUG = '${bug}';
module.exports = membershipProtocol({
  name: 'small', ${isAsync ? 'async: true,' : ''} noticeTicks: () => 2000,
  messages: { beat: { fields: { boot: fields.counter } } },
  create(host) {
    const view = {};
    const heardAt = {};
    function report(member, state, boot) {
      view[member] = state;
      host.updateView(member, state, boot);
    }
    function tick() {
      host.setTimer(300, tick);
      for (let to = 1; to <= 5; to++) if (to !== host.self) host.send(to, { kind: 'beat', boot: host.boot });
      for (const member of Object.keys(view).map(Number)) {
        const silence = host.monotonicNow() - heardAt[member];
        if (view[member] === 'alive' && silence > 400) report(member, 'suspected');
        const limit = { 'is impatient': 500, 'never removes': Infinity }[BUG] ?? 1500;
        if (view[member] === 'suspected' && silence > limit) report(member, 'removed');
      }
    }
    host.setTimer(host.self, tick);
    return {
      onMessage(from, { boot }) {
        if (BUG === 'never readmits' && view[from] === 'removed') return;
        heardAt[from] = host.monotonicNow();
        report(from, 'alive', boot);
      },
      inspect: () => ({ ...view }),
    }
  },
})`;

/** Makes each statement of the handlers record the number of its line, which changes no decision. */
export function withLinesReported(source: string): string {
  const report = (text: string, i: number) =>
    /^ {4,}[^\s}].*(;|=> \{)$/.test(text) ? `host.measure('line', ${i + 1}); ${text}` : text;
  return source.split('\n').map(report).join('\n');
}
