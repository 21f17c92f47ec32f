/** n1 sends a note to n2, which stores it and recalls it after a restart. */

import { fields, protocol } from 'ringsim';

export default protocol({
  name: 'diary',
  messages: { note: {} },
  records: { entry: {} },
  events: {
    recalled: {},
    heard: {
      fields: { id: fields.counter, peer: fields.address, mood: fields.oneOf('calm', 'cross') },
    },
  },
  create(host) {
    for (const entry of host.disk.recovered) host.record({ ...entry, kind: 'recalled' });
    if (host.self === 1)
      host.setTimer('100ms', () => {
        host.send(2, { kind: 'note', page: { lines: ['a', null, 1.5] } });
      });
    return {
      async onMessage(peer, note) {
        host.disk.append({ ...note, kind: 'entry' });
        await host.disk.sync();
        host.record({ kind: 'heard', id: 7, peer, mood: 'calm' });
      },
    };
  },
});
