// Replicas of a Yjs document, which send each other their edits and ask for what they lack.
import { fields, protocol } from 'ringsim';
import * as Y from 'yjs';

const EDITS = 5;
const bytes = { fields: { bytes: fields.json() } };

export default protocol({
  name: 'yjs',
  messages: { update: bytes, vector: bytes },
  create(host, { nodes }) {
    const doc = new Y.Doc();
    const text = doc.getText();
    const send = (node, kind, data) => host.send(node, { kind, bytes: [...data] });
    const broadcast = (kind, data) =>
      nodes.forEach((node) => node !== host.self && send(node, kind, data));
    doc.on('update', (update, origin) => origin === null && broadcast('update', update));
    for (let i = 0; i < EDITS; i++)
      setTimeout(
        () => text.insert(Math.floor(Math.random() * text.length), `${host.self}`),
        Math.random() * 3000,
      );
    setInterval(() => broadcast('vector', Y.encodeStateVector(doc)), 2000);
    return {
      onMessage(from, { kind, bytes }) {
        if (kind === 'update') Y.applyUpdate(doc, Uint8Array.from(bytes), from);
        else send(from, 'update', Y.encodeStateAsUpdate(doc, Uint8Array.from(bytes)));
      },
      inspect: () => ({
        vector: Y.encodeStateVector(doc).join(),
        text: text.toString(),
        length: text.length,
      }),
    };
  },
  invariants: {
    sameEditsSameText(nodes) {
      const all = [...nodes.values()];
      return all.every((a) => all.every((b) => a.vector !== b.vector || a.text === b.text));
    },
  },
  tolerates: ['loss', 'delay', 'partition', 'restart'],
});
