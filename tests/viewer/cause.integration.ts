import { tempDirectoryPerTest } from '../support/cli-program';
import { describeInBrowser, tabPerTest } from '../support/tab';
import { openView } from './open-page';

const a = tempDirectoryPerTest();

const NAPS = Array.from(
  { length: 20 },
  (_, i) => `  - { id: nap ${i}, at: ${1000 + i}ms, pause: { nodes: n2, for: 1ms } }\n`,
);
const WIPE = `duration: 8s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: v }
    - { at: 7s, operation: read, key: k }
expect: [acknowledgedWritesSurvive]
faults:
  - { id: <b>wipe</b>, at: 4s, crash: { nodes: [n1, n2, n3], restartAfter: 100ms, wipe: true } }
${NAPS.join('')}`;

/** Presses the button as soon as the page has asked for the explanation. */
const SKIP_AT_ONCE = `const post = Worker.prototype.postMessage;
Worker.prototype.postMessage = function (message) {
  post.call(this, message);
  if ('explainCheck' in message) document.querySelector('.skip-reruns').click();
};`;

describeInBrowser('the cause of a failure in the viewer', () => {
  const tab = tabPerTest();

  async function panelText(): Promise<string> {
    a.here.write('x.yaml', WIPE);
    await openView(a.here, tab, ['x.yaml']);
    expect(await tab.page.locator('.reruns').isHidden()).toBe(true);
    return tab.page.locator('.failure-panel').innerText();
  }

  test('precedes the account of what happened', async () => {
    expect(await panelText()).toMatch(
      /Cause, confirmed by reruns of this seed\s+step "<b>wipe<\/b>" .*Not needed: the other 20 faults.*What happened/s,
    );
  });

  test('lists the steps as untested if the reruns are skipped', async () => {
    await tab.page.addInitScript(SKIP_AT_ONCE);
    expect(await panelText()).toMatch(/stopped early.*Not tested: steps? .*What happened/s);
  });
});
