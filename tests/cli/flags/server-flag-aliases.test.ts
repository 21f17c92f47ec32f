import yargs from 'yargs';
import type { Command } from '../../../src/cli/flags/command';
import { load } from '../../../src/cli/commands/load/load';
import { serve } from '../../../src/cli/commands/serve/serve';

const REQUIRED = '--node-id n1 --port 7001 --data-dir d1';

function parse(command: Command, line: string): unknown {
  const parser = yargs(line.split(' ')).strictOptions().exitProcess(false).fail(false);
  command.flags(parser);
  return parser.parseSync();
}

test.each(['--metrics-addr', '--watch'])('serve accepts %s', (flag) => {
  expect(parse(serve, `${REQUIRED} ${flag} 9001`)).toMatchObject({ metricsAddr: '9001' });
});

test.each(['text', 'words', 'json'])('serve accepts --log %s', (log) => {
  expect(parse(serve, `${REQUIRED} --log ${log}`)).toMatchObject({ log });
});

test.each(['--clients 3 --read-ratio 0.9', '--threads 3 --ratio 0.9'])(
  'load accepts %s',
  (line) => {
    expect(parse(load, line)).toMatchObject({ clients: '3', readRatio: '0.9' });
  },
);
