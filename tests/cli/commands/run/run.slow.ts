import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest, QUICK } from '../../../support/cli-program';

const a = tempDirectoryPerTest();

test('the summary reports when a large cluster starts more than four nodes per tick', async () => {
  const { here } = a;
  here.write('x.conf', 'MAX_NNB: 166\nSINGLE_FAILURE: 1\n');
  const { stdout, code } = await runCli(here, 'x.conf');
  expect(stdout).toMatch(
    /^nodes +166, started [0-9.]+ per tick instead of 4, so that all are up by tick 40$/m,
  );
  expect(code).toBe(0);
});

test.each(['x.yaml', 'y.conf'])('a run of %s does not load the files of yaml or zod', (file) => {
  const { here } = a;
  here.write('x.yaml', 'duration: 1s\ncluster: { nodes: 3 }\n');
  here.write('y.conf', QUICK);
  const { stderr } = here.runWith({ NODE_DEBUG: 'module' }, file);
  expect(stderr).toMatch(/^MODULE \d+: load /m);
  expect(stderr).not.toMatch(/node_modules.(yaml|zod)/);
});

/** Other systems do not allow such names. */
const onLinux = process.platform === 'linux' ? describe : describe.skip;

onLinux('a directory whose name is not valid UTF-8', () => {
  const cause = 'a file or directory name in the path is not valid UTF-8; rename it\n';
  const folder = '"$(printf \'caf\\351\')"';

  beforeEach(() => {
    a.here.write('x.conf', QUICK);
    expect(a.here.shell(`mkdir ${folder} && cp x.conf ${folder}`).code).toBe(0);
  });

  test('is listed with the cause when grading a class', () => {
    const others = './Application x.conf --out class/ann > out';
    const handIn = `${others} && mv ${folder} class`;
    const { code, lines } = a.here.shell(`${handIn} && ./Application grade --log class`);
    expect(code).toBe(1);
    expect(lines.filter((line) => line.includes(cause.trim()))).toHaveLength(1);
    // No command can read that directory, so none is suggested.
    expect(lines.join()).not.toContain('To see why the first of these logs');
  });

  test('can be the working directory', () => {
    const { code, stderr } = a.here.shell(`cd ${folder} && ../Application x.conf --out logs`);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  });
});
