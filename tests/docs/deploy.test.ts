import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { PRODUCTION } from '../../src/scenario/model/production-preset';
import { defaultSettings, readSettings } from '../../src/server/config/settings';
import { ROOT } from '../support/cli-program';

test('the deployment guide shows the default settings as a valid config file', () => {
  const guide = readFileSync(join(ROOT, 'docs', 'operations', 'deploy.md'), 'utf8');
  const [, config = ''] = /^```yaml\n(.*?)^```$/ms.exec(guide)!;
  const replication = {
    ...PRODUCTION.replication,
    tombstoneGrace: '90s',
    tombstoneRetention: '240min',
  };
  expect(parse(config)).toEqual({ cluster: { ...PRODUCTION, replication } });
  expect(readSettings('deploy.md', Buffer.from(config))).toEqual(defaultSettings());
});
