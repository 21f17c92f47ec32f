/** The keys of an entry of `apps`. */

import { CLIENTS_MAX } from '../../../host/base/address';
import { dictionary, list, map } from '../core/container-kinds';
import { count, duration, flag, moment, text } from '../core/scalar-kinds';

export const app = map(
  'A program and the machines that run it.',
  { run: text('Path of a JavaScript or TypeScript program, relative to the scenario file.') },
  {
    name: text(
      'Makes the program a server with this host name, a disk and restarts. Copies are named `NAME-1`, `NAME-2` and so on.',
    ),
    client: flag(
      'Makes the program a client, which starts once the servers listen and must finish. The run ends when all clients have.',
    ),
    test: text('For a client whose `run` is a test file, the name of the `test.simulate` to run.'),
    upgrade: text(
      "Path of a server's next version. An `upgrade` step restarts the server with it, and a search generates rolling upgrades.",
    ),
    copies: count('Number of machines that run the program.', {
      min: 1,
      max: CLIENTS_MAX,
      default: 1,
    }),
    args: list(
      "Command-line arguments. `$NAME` stands for the machine's name, `$INDEX` for the number of the copy (from 1), `$REDIS_URL` for a load balancer in front of the nodes, `$ADDRESSES` for the nodes' addresses and `$$` for `$`. The form `${NAME}` also works.",
      text('An argument.'),
    ),
    env: dictionary('Environment variables, with the same substitutions as `args`.'),
    cwd: text('Working directory of a server or a client, relative to the scenario file.', {
      implicitDefault: 'that of ringsim',
    }),
    replace: dictionary(
      'Files that take the place of packages or built-in modules, such as `{ pino: ./logger.js }`. Paths are relative to the scenario file.',
    ),
    restartAfter: duration(
      'Delay before a process that crashed, exited with a nonzero code or was terminated by `interrupt` starts again.',
      {
        implicitDefault: '1s for a server, otherwise never',
      },
    ),
    allowedExitCodes: list(
      'Nonzero exit codes that do not fail `appsPass`. An uncaught error still fails it.',
      count('An exit code.', { min: 1, max: 255 }),
    ),
    at: moment('Start time.', {
      implicitDefault: 'when the cluster is ready',
    }),
    mustFinish: flag(
      'Fail `appsPass` unless the program exits before the run ends. Generated faults end before such a program starts.',
    ),
  },
);

export const apps = list(
  "Node.js programs to run. Each copy gets a client machine, numbered after the workload's clients: `c1`, `c2` and so on. A `cluster` beside them needs `preset: production`.",
  app,
);
