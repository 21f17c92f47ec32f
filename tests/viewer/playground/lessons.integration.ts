/** What each lesson says, sentence by sentence. */

import { describeInBrowser } from '../../support/tab';
import { studentPerTest } from './student';

const ALIVE = 'seen alive by all peers';

describeInBrowser('a student with a phone', () => {
  const student = studentPerTest();
  const { follow, go, type, play, press, edit, clickNode, clickKey, clickMessage } = student;
  const { caption, member, node, stored, replicas, texts, doubted, clockwise } = student;

  test('learns gossip and failure detection', () =>
    follow('1-gossip', {
      async 'Once a second, each node raises its heartbeat, a counter, and gossips the heartbeats that it knows.'() {
        await clickNode('n2');
        await member(/^n26itself$/);
        await type('7.1 s');
        await member(/^n27itself$/);
        await clickMessage('n2', 'n5');
        await caption(
          /^n2 gossips to n\d\.It carries the heartbeats of n2 \(7\)(.* n\d \(\d\)){4}\./,
        );
      },
      async 'It suspects a peer after 4 s without a new heartbeat, and removes it after 10 s.'() {
        // n2 has the last heartbeat of n4 by 21 s.
        await type('21 s');
        await member(/^n4204\.0 s10\.0 s$/);
        await type('25 s');
        await member(/^n420suspected6\.0 s$/);
        await type('31 s');
        await member(/^n420removed$/);
      },
      async 'It checks only once a second, so each can happen up to a second late.'() {
        await type('20.4 s');
        await member(/^n4204\.6 s10\.6 s$/);
      },
      async 'Silence is the only evidence, so a node that is cut off looks dead.'() {
        await type('14 s');
        await caption(
          /n2 suspected n3\.No new heartbeat .* n3 was running, but cut off from n2\.$/,
        );
      },

      'Click n1.': () => clickNode('n1'),
      async 'Its table shows how soon it will suspect and remove each peer, unless a new heartbeat arrives.'() {
        await member(/^n342\.9 s8\.9 s$/);
        await type('6.2 s');
        await member(/^n342\.8 s8\.8 s$/);
        await type('6.4 s');
        await member(/^n3[56]4\.6 s10\.6 s$/);
      },
      async 'The wedge around a peer counts down too: amber to suspicion, and then red to removal.'() {
        // The timers arrive from the web worker, and the wedges are drawn with the table.
        await type('6.1 s');
        await member(/^n342\.9 s8\.9 s$/);
        const before = await student.wedgePixels();
        await type('6.2 s');
        expect(await student.wedgePixels()).toBeGreaterThan(before);
        expect(await student.wedgePixels('red')).toBe(0);
        await type('29 s');
        await member(/^n4\d+suspected/);
        expect(await student.wedgePixels('red')).toBeGreaterThan(0);
        await type('6.1 s');
      },
      async 'Click a gray dot, a gossip message, to see what it carries.'() {
        await clickMessage('n1', 'n5');
        await caption(
          'n1 gossips to n5.It carries the heartbeats of n1 (6), n4 (5), n3 (4), n2 (5) and n5 (4). At 6.3 s, n5 will reset its timers for n1 (heartbeat 5 → 6).',
        );
      },

      'Press Play.': () => play(1, '7.1 s'),
      async 'n3 is cut off at 8 s.'() {
        await go('8 s');
        await caption(/^At 8 s, n3 was cut off from n1, n2, n4 and n5\.$/);
      },
      async 'It is alive, yet by 14 s the others suspect it.'() {
        await go('14 s');
        await node('n3', 'cut off', 'suspected by 4 peers');
        expect([await doubted(), await texts('.label')]).toEqual([['n3'], ['n3 cut offsuspected']]);
      },
      async 'Click n3: it suspects them too.'() {
        await clickNode('n3');
        expect(await texts('.members .is-suspected')).toHaveLength(4);
      },
      async 'The network heals at 15 s, and by 18 s new heartbeats have ended every suspicion.'() {
        await go('15 s');
        await caption('At 15 s, n3 was no longer cut off');
        await go('18 s');
        for (const name of ['n1', 'n2', 'n3', 'n4', 'n5']) await node(name, 'up', ALIVE);
      },

      async 'n4 crashes at 20 s.'() {
        await go('20 s');
        await caption('At 20 s, n4 crashed.');
      },
      async 'By 27 s, the others suspect it.'() {
        await go('27 s');
        await node('n4', 'down', 'suspected by 4 peers');
      },
      async 'It stays silent, so by 33 s they have removed it.'() {
        await go('33 s');
        await node('n4', 'down', 'removed by 4 peers');
        await caption(/removed n4\.No new heartbeat .* of 10 s\. n4 was down\.$/);
      },

      async 'Go to 35 s, click n2, and click Pause to freeze that node.'() {
        await go('35 s');
        await clickNode('n2');
        await press('Pause');
        await caption('n2 was paused.');
      },
      async 'Go to 47 s: the others have removed n2, although it never crashed.'() {
        await go('47 s');
        await node('n2', 'paused', 'removed by 3 peers');
        await caption('n2 was only paused.');
      },
      async 'Click Resume, and by 50 s it has rejoined.'() {
        await press('Resume');
        await go('50 s');
        await node('n2', 'up', ALIVE);
      },
    }));

  async function expectOwners(plum: string): Promise<void> {
    const owners = { plum, lime: 'n2', mango: 'n2', pear: 'n1', lemon: 'n4' };
    for (const [key, owner] of Object.entries(owners)) await stored(key, `"\\w+" ${owner}`);
  }

  test('learns consistent hashing', () =>
    follow('2-hashing', {
      async 'A hash gives each node and each key a fixed token, its place on the ring.'() {
        await type('39 s');
        expect(await clockwise()).toBe('plum n5 lime mango n2 n3 pear n1 lemon n4');
        await type('7 s');
        expect(await clockwise()).toBe('plum lime mango n2 n3 pear n1 lemon n4');
      },
      'A key, drawn as a diamond, belongs to the first node clockwise from it.': () =>
        expectOwners('n2'),
      async 'A new node takes over only the arc that ends at its token, so most keys stay where they are.'() {
        const shares = async () => (await texts('.arc-name')).filter((name) => /^n[14]/.test(name));
        const before = await shares();
        await type('39 s');
        await expectOwners('n5');
        expect([before.length, await shares()]).toEqual([2, before]);
      },

      'Press Play.': () => play(1, '7.1 s'),
      async 'n5 starts at 8 s, and joins between the key plum and its owner, n2.'() {
        await go('8 s');
        await caption('At 8 s, n5 started.');
        await stored('plum', '"purple" n2(not yet on n5)?');
      },
      async 'n5 is now the first node after plum, so by 11 s plum has moved from n2 to n5.'() {
        await go('11 s');
        expect(await clockwise()).toMatch(/^plum n5 lime mango n2/);
        await caption('the key moves from n2 to n5.');
      },
      'No other key moves.': () => expectOwners('n5'),

      async 'Go to 15 s, and click Add a node.'() {
        await go('15 s');
        await press('Add a node');
        await caption('n6 started.');
      },
      async 'n6 lands between plum and n5, so by 18 s plum has moved to n6.'() {
        await go('18 s');
        expect(await clockwise()).toMatch(/^plum n6 n5/);
        await expectOwners('n6');
      },

      async 'Go to 20 s, click n1, and click Crash.'() {
        await go('20 s');
        await clickNode('n1');
        await press('Crash');
        await caption('n1 crashed.');
      },
      async 'Go to 30 s, click pear, and click Read.'() {
        await go('30 s');
        await clickKey('pear');
        await press('Read');
      },
      "Any node can take a request: n2 does, and asks pear's new owner, n4.": () =>
        caption(/through n2 found no value\.It needed 1 answer: no value from n4\./),
      'The read finds no value, because n1 had the only copy.': () =>
        caption(/"pear" through n2 found no value\..* The key was stored on n1\. n1 was down\.$/),

      async 'Click n1, and click Restart.'() {
        await clickNode('n1');
        await press('Restart');
        await caption('n1 restarted.');
      },
      'The crash has not erased its data.': () => stored('pear', '"brown" n1.*'),
      async 'Go to 38 s, and click Read: pear is back.'() {
        await go('38 s');
        await press('Read');
        await caption('the read of "pear" through n1 returned "brown".');
      },
    }));

  test('learns stabilization', () =>
    follow('3-stabilization', {
      async 'Each key is stored on three nodes, its replicas: the first three clockwise from it.'() {
        expect(await clockwise()).toBe('n5 mango n2 n3 n1 lemon n4');
        await stored('mango', '"orange" n1 n2 n3');
        await stored('lemon', '"yellow" n2 n4 n5');
      },
      async 'When one of them is removed, the next node takes its place, and gets a copy from the others.'() {
        await type('17 s');
        await caption(/n4 stored a copy of "mango" from n2\.At 15 s, n2 removed n3\./);
      },
      'This repair is called stabilization.': () => stored('mango', '"orange" n1 n2 n4'),

      async 'The key mango is on n2, n3 and n1, which the ring marks 1, 2 and 3.'() {
        await replicas('n2', 'n3', 'n1');
        expect(await texts('.member > :is(text, .badge)')).toEqual(
          'n1 3 n2 1 n3 2 n4 n5'.split(' '),
        );
      },
      'Press Play.': () => play(1, '7.1 s'),
      async 'n3 crashes at 8 s, which leaves two live copies.'() {
        await go('8 s');
        await caption('At 8 s, n3 crashed.');
        await stored('mango', '"orange" n1 n2(not yet on n4)?');
      },

      async 'At 13 s, n3 is only suspected, so nothing is copied.'() {
        await go('13 s');
        await node('n3', 'down', 'suspected by 4 peers');
        await caption('suspected n3');
        await stored('mango', '"orange" n1 n2(not yet on n4)?');
      },
      async 'It is removed at 15 s, which makes n4 the third node after mango.'() {
        await go('15 s');
        expect(await texts('.label:not([data-names])')).toEqual(['n3 downremoved']);
        await replicas('n2', 'n1', 'n4');
      },
      async 'By 16 s, n4 has a copy.'() {
        await go('16 s');
        await stored('mango', '"orange" n1 n2 n4');
      },
      async 'Click lemon: it was never on n3, and stays where it is.'() {
        await clickKey('lemon');
        await replicas('n4', 'n5', 'n2');
        await stored('lemon', '"yellow" n2 n4 n5');
      },

      'Click mango.': () => clickKey('mango'),
      async 'Go to 20 s, click n3, and click Restart.'() {
        await go('20 s');
        await clickNode('n3');
        await press('Restart');
        await caption('n3 restarted.');
      },
      async 'By 22 s, n3 is a replica of mango again, and n4 has dropped its copy.'() {
        await go('22 s');
        await replicas('n2', 'n3', 'n1');
        await caption('n4 dropped its copy of "mango".');
        await stored('mango', '"orange" n1 n2 n3');
      },
    }));

  test('learns quorums', () =>
    follow('4-quorums', {
      'Each key is stored on N = 3 nodes, its replicas.': () => stored('mango', '"green" n1 n2 n3'),
      async 'A write waits until W = 2 of them have answered, and a read until R = 2 have; such a group is a quorum.'() {
        await caption(
          /the write of "mango" through n5 succeeded\.It needed 2 answers: OK from n\d and n\d\.$/,
        );
        await type('14.7 s');
        await caption(/the read of "mango" .*It needed 2 answers/);
      },
      'Since R + W > N, every successful read hears from a replica that has the latest successful write.':
        () => caption('"green" from n3, and "ripe" from n2. The newest version wins.'),

      'Press Play.': () => play(1, '7.1 s'),
      async 'n3 is cut off from 8 s to 11 s, and misses the write at 9 s that turns the key mango from green to ripe.'() {
        await go('8 s');
        await caption('At 8 s, n3 was cut off');
        await go('9 s');
        await caption('n5 asks n2, n3 and n1 to set "mango" to "ripe".');
        await go('11 s');
        await caption('At 11 s, n3 was no longer cut off');
        await stored('mango', '"ripe" n1 n2"green" n3');
      },
      async 'At 14 s, n3 begins a read of mango.'() {
        await go('14 s');
        await caption('n3 asks n2 and n1 for "mango".');
      },
      async 'Its own copy is stale, but it waits for a second answer, and by 15 s it has returned ripe.'() {
        await caption('It needs 2 answers. So far, it has "green" from n3.');
        await go('15 s');
        await caption('the read of "mango" through n3 returned "ripe".');
      },

      'To lower R, change r: 2 to r: 1.': () => edit('change r: 2 to r: 1'),
      async 'Go to 14 s: one answer is now enough, so n3 returns its own stale value, green.'() {
        await go('14 s');
        await caption('returned "green".It needed 1 answer: "green" from n3.');
      },
      async 'Then change r: 1 to r: 2 again.'() {
        await edit('change r: 1 to r: 2');
        await caption('It needs 2 answers.');
      },

      'Go to 20 s.': () => go('20 s'),
      async 'Click n1 and Crash, then n2 and Crash, and then click Read.'() {
        for (const name of ['n1', 'n2']) {
          await clickNode(name);
          await press('Crash');
        }
        await press('Read');
      },
      async 'Only one replica answers, which is fewer than R, so the read fails.'() {
        const verdict = 'read of "mango" through n3 failed: no quorum.';
        await caption(`${verdict}It needed 2 answers, but only n3 answered. n2 and n1 were down.`);
        expect(await texts('#action-note')).toEqual([`Sent at 20.003 s. The ${verdict}`]);
      },
      async 'Unlike in lesson 3, a removal does not change this ring: at 45 s, n1 and n2 have been removed, yet they are still replicas.'() {
        await go('45 s');
        for (const name of ['n1', 'n2']) await node(name, 'down', 'removed by 3 peers');
        await replicas('n2', 'n3', 'n1');
      },
    }));
});
