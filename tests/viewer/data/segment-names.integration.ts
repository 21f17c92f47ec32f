import { cluster } from '../../../src';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { buildColumns } from '../../../src/viewer/data/event-columns';
import { client, server } from '../../support/programs';

test('the arrows between programs are named after what their segments carry', () => {
  const apps = [server(), client(`await call('store/key', 'a');`)];
  const { events } = runAsWritten(cluster({ apps }), { events: 'messages' });
  expect([...buildColumns(events).segmentNames.values()]).toEqual(
    expect.arrayContaining(['tcp connect', 'PUT /key', '200 PUT /key']),
  );
});
