// Viewstamped Replication: normal case, view change, recovery, state transfer.
//   recovery       no disk: a node can forget that it sent doViewChange
//   stateTransfer  on hearing of a later view, cut the log to the commit number
//   longestLog     the new primary takes the longest log, whatever its view
// The correct version keeps its view number on disk, and replaces its log only when the new state arrives.
module.exports = ({ fields: { counter, text, optional, struct, listOf } }) => {
  const entry = struct({ id: counter, key: text(100), value: optional(text(100)) });
  const state = { view: counter, log: listOf(entry, 10000), commit: counter };
  return {
    name: 'vr',
    ownsNode: true,
    operations: ['read', 'put'],
    parameters: {
      bug: {
        what: 'Bug.',
        kind: 'word',
        default: 'none',
        words: ['none', 'recovery', 'stateTransfer', 'longestLog'],
      },
      assume: {
        what: 'Assume that at most one node is down or recovering.',
        kind: 'flag',
        default: false,
      },
    },
    messages: {
      prepare: { fields: { view: counter, op: counter, entry, commit: counter } },
      prepareOk: { fields: { view: counter, op: counter } },
      commit: { fields: { view: counter, commit: counter } },
      startViewChange: { fields: { view: counter } },
      doViewChange: { fields: { ...state, lastNormal: counter } },
      startView: { fields: state },
      getState: { fields: { view: counter } },
      newState: { fields: state },
      recovery: { fields: { nonce: counter } },
      recoveryResponse: { fields: { ...state, nonce: counter } },
    },
    records: { promised: { fields: { view: counter } } },
    events: {
      voted: { fields: { view: counter } },
      leads: { fields: { view: counter } },
      recovered: { fields: { view: counter } },
    },
    create(host, { nodes, bug, timeoutTicks }) {
      const f = nodes.length >> 1;
      const primaryOf = (v) => nodes[v % nodes.length];
      const others = (m) => nodes.forEach((n) => n !== host.self && host.send(n, m));
      let status = host.boot > 1 ? 'recovering' : 'normal';
      let view = 0,
        lastNormal = 0,
        log = [],
        commit = 0,
        ids = 0,
        timer;
      let acks = new Map(),
        starts = new Set(),
        votes = new Map();
      const responses = new Map(),
        waiting = new Map();
      const leads = () => status === 'normal' && primaryOf(view) === host.self;
      const mine = () => ({ view, log: [...log], commit });
      function arm() {
        if (timer !== undefined) host.cancel(timer);
        timer = host.setTimer(leads() ? 50 : 150 + host.random.below(150), tick);
      }
      function tick() {
        if (status === 'recovering') others({ kind: 'recovery', nonce: host.boot });
        else if (leads()) others({ kind: 'commit', view, commit });
        else return changeView(view + 1);
        arm();
      }
      function changeView(v) {
        view = v;
        status = 'viewChange';
        starts = new Set();
        votes = new Map();
        others({ kind: 'startViewChange', view });
        arm();
      }
      function finish(id, ...result) {
        waiting.get(id)?.(...result);
        waiting.delete(id);
      }
      function commitTo(k) {
        while (commit < Math.min(k, log.length)) {
          const e = log[commit++];
          if (!waiting.has(e.id)) continue;
          const last = log
            .slice(0, commit)
            .findLast((x) => x.key === e.key && x.value !== undefined);
          if (last) finish(e.id, 'ok', last.value);
          else finish(e.id, 'notFound');
        }
      }
      function adopt(m) {
        view = m.view;
        lastNormal = m.view;
        status = 'normal';
        log = [...m.log];
        acks = new Map();
        commitTo(m.commit);
        arm();
      }
      const ack = () =>
        log.length > commit &&
        host.send(primaryOf(view), { kind: 'prepareOk', view, op: log.length });
      function current(from, m) {
        if (m.view < view) return false;
        if (m.view === view && status === 'normal') return (arm(), true);
        if (leads()) status = 'deposed';
        if (bug === 'stateTransfer' && m.view > view) log = log.slice(0, commit);
        host.send(from, { kind: 'getState', view: m.view });
        return false;
      }
      const on = {
        prepare(from, m) {
          if (!current(from, m)) return;
          if (m.op > log.length + 1) return host.send(from, { kind: 'getState', view });
          if (m.op === log.length + 1) log.push(m.entry);
          commitTo(m.commit);
          ack();
        },
        prepareOk(from, m) {
          if (!leads() || m.view !== view) return;
          acks.set(from, Math.max(m.op, acks.get(from) ?? 0));
          commitTo([...acks.values()].sort((a, b) => b - a)[f - 1] ?? 0);
        },
        commit(from, m) {
          if (!current(from, m)) return;
          if (m.commit > log.length) host.send(from, { kind: 'getState', view });
          commitTo(m.commit);
        },
        startViewChange(from, m) {
          if (m.view > view) changeView(m.view);
          if (
            m.view !== view ||
            status !== 'viewChange' ||
            starts.has(from) ||
            starts.add(from).size !== f
          )
            return;
          const vote = { kind: 'doViewChange', ...mine(), lastNormal };
          const send = () => {
            host.send(primaryOf(vote.view), vote);
            host.record({ kind: 'voted', view: vote.view });
          };
          if (bug === 'recovery') return send();
          host.disk.append({ kind: 'promised', view });
          host.disk.sync(send);
        },
        doViewChange(from, m) {
          if (m.view > view) changeView(m.view);
          if (
            m.view !== view ||
            status !== 'viewChange' ||
            votes.set(from, m).size <= f ||
            !votes.has(host.self)
          )
            return;
          const all = [...votes.values()].sort(
            (a, b) =>
              (bug === 'longestLog' ? 0 : b.lastNormal - a.lastNormal) ||
              b.log.length - a.log.length,
          );
          adopt({ view, log: all[0].log, commit: Math.max(...all.map((v) => v.commit)) });
          host.record({ kind: 'leads', view });
          others({ kind: 'startView', ...mine() });
        },
        startView(_, m) {
          if (m.view > view || (m.view === view && status !== 'normal')) {
            adopt(m);
            ack();
          }
        },
        getState(from, m) {
          if (status === 'normal' && m.view === view)
            host.send(from, { kind: 'newState', ...mine() });
        },
        newState(_, m) {
          if (
            m.view > view ||
            (m.view === view && (status !== 'normal' || m.log.length > log.length))
          ) {
            adopt(m);
            ack();
          }
        },
        recovery(from, { nonce }) {
          if (status === 'normal') host.send(from, { kind: 'recoveryResponse', ...mine(), nonce });
        },
        recoveryResponse(from, m) {
          if (m.nonce !== host.boot || responses.set(from, m).size <= f) return;
          const latest = Math.max(...[...responses.values()].map((r) => r.view));
          const best = responses.get(primaryOf(latest));
          if (best?.view !== latest || latest < (host.disk.recovered.at(-1)?.view ?? 0)) return;
          adopt(best);
          host.record({ kind: 'recovered', view });
        },
      };
      if (status === 'recovering') tick();
      else arm();
      return {
        onMessage(from, m) {
          if ((status === 'recovering') === (m.kind === 'recoveryResponse')) on[m.kind](from, m);
        },
        onOperation({ type, key, value }, respond) {
          if (!leads()) return respond('unknown');
          const e = {
            id: (host.boot * 10000 + ++ids) * 10 + host.self,
            key,
            ...(type === 'put' && { value }),
          };
          waiting.set(e.id, respond);
          host.setTimer(timeoutTicks, () => finish(e.id, 'unknown'));
          others({ kind: 'prepare', view, op: log.push(e), entry: e, commit });
        },
        inspect: () => ({ status, view, log, commit, leads: leads() }),
      };
    },
    memory: () => ({ committed: [] }),
    invariants: {
      committedSurvive(nodes, { memory: { committed } }) {
        for (const [name, s] of nodes)
          for (let i = committed.length; i < Math.min(s.commit, s.log.length); i++)
            committed.push({ id: s.log[i].id, view: s.view, name });
        for (const [name, s] of nodes) {
          const i = s.leads
            ? committed.findIndex((c, i) => c.view <= s.view && s.log[i]?.id !== c.id)
            : -1;
          if (i >= 0)
            return `${name} leads view ${s.view} without op ${i + 1}, which ${committed[i].name} committed in view ${committed[i].view}`;
        }
        return true;
      },
    },
    noticeTicks: () => 300,
    tolerates: ['loss', 'delay', 'duplicate', 'reorder', 'partition', 'pause', 'crash', 'restart'],
    assumptions: ({ assume, nodes }) =>
      !assume
        ? {}
        : {
            oneAtATime: (fault, up) =>
              fault.kind !== 'crash' ||
              [...up].filter(([name, s]) => name !== fault.node && s.status !== 'recovering')
                .length >=
                nodes.length - 1,
          },
  };
};
