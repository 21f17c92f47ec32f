// An election that keeps its vote in a file. `omits` names the sync that it forgets.
const fs = require('node:fs');
const { setTimeout } = require('node:timers');
const { membershipProtocol } = require('ringsim');

const FILE = 'votes/vote.json';
const word = (...words) => ({ what: 'A variant.', kind: 'word', words, default: words[0] });

const STORE = {
  synchronous(text, synced) {
    const sync = (path) => {
      if (!synced.includes(path)) return;
      const fd = fs.openSync(path, 'r');
      fs.fsyncSync(fd);
      fs.closeSync(fd);
    };
    fs.writeFileSync(`${FILE}.new`, text);
    sync(`${FILE}.new`);
    fs.renameSync(`${FILE}.new`, FILE);
    ['votes', '.'].forEach(sync);
  },
  async promises(text, synced) {
    await fs.promises.writeFile(`${FILE}.new`, text, { flush: synced.includes(`${FILE}.new`) });
    await fs.promises.rename(`${FILE}.new`, FILE);
    for (const path of synced.filter((each) => !each.startsWith(FILE))) {
      const directory = await fs.promises.open(path);
      await directory.sync();
      await directory.close();
    }
  },
};

module.exports = membershipProtocol({
  name: 'file-election',
  async: true,
  ownsNode: true,
  parameters: {
    form: word('synchronous', 'promises'),
    omits: word('nothing', 'file', 'directory', 'parent'),
  },
  requests: { vote: {} },
  create(host, { nodes, form, omits }) {
    const paths = { file: `${FILE}.new`, directory: 'votes', parent: '.' };
    const synced = Object.values(paths).filter((path) => path !== paths[omits]);
    fs.mkdirSync('votes', { recursive: true });
    const saved = fs.existsSync(FILE) ? fs.readFileSync(FILE, 'utf8') : '';
    let [term, votedFor] = /^\d+ \d+\n$/.test(saved) ? saved.split(' ').map(Number) : [0, 0];
    let leadsTerm = 0;
    let stored = Promise.resolve();

    async function vote(asked, candidate) {
      if (asked < term || (asked === term && votedFor !== candidate)) return false;
      term = asked;
      votedFor = candidate;
      await (stored = stored.then(() => STORE[form](`${asked} ${candidate}\n`, synced)));
      return true;
    }
    async function campaign() {
      setTimeout(campaign, 500 + Math.random() * 1000);
      const asked = term + 1;
      await vote(asked, host.self);
      // With its own vote, one more is a majority of three.
      const count = (isGranted) => (leadsTerm = isGranted ? asked : leadsTerm);
      for (const peer of nodes.filter((node) => node !== host.self))
        host.call(peer, { kind: 'vote', asked }, 500).then(count, () => undefined);
    }
    setTimeout(campaign, Math.random() * 1000);
    return {
      onRequest: { vote: (from, { asked }) => vote(asked, from) },
      inspect: () => ({ term, votedFor, leadsTerm }),
    };
  },
  invariants: {
    oneLeaderPerTerm: (nodes, { memory }) =>
      [...nodes].every(
        ([name, { leadsTerm }]) => leadsTerm === 0 || (memory[leadsTerm] ??= name) === name,
      ),
  },
  tolerates: ['loss', 'delay', 'partition', 'pause', 'restart', 'power-failure'],
});
