import { counter, Digest } from '../../src/host/base/fields';
import { Catalog } from '../../src/host/base/message';
import { CLOSELY_CHECKED_MESSAGES, MutationDetector } from '../../src/simulation/mutation-detector';

interface Word {
  readonly kind: 'word';
  value: number;
}

const words = Catalog.of<Word>({ word: { number: 224, fields: { value: counter } } });
const CHANGED = 'a word message was changed after it was sent';

/** Creates a message and registers it as sent. */
function sendWord(sent: MutationDetector, value: number): Word {
  return send(sent, { kind: 'word', value });
}

function send(sent: MutationDetector, message: Word): Word {
  const digest = new Digest();
  digest.reset();
  words.digest(message, digest);
  sent.onSend(message, digest.low, digest.high);
  return message;
}

test('an unchanged message can be delivered and released', () => {
  const sent = new MutationDetector(words);
  const message = sendWord(sent, 1);
  sent.release();
  sent.onDeliver(message);
  sent.onDeliver(message);
  sent.release();
});

test.each(['sender', 'receiver'])(
  "a mutation by the %s is detected when that node's handler returns",
  (who) => {
    const sent = new MutationDetector(words);
    const message = sendWord(sent, 1);
    if (who === 'receiver') {
      sent.release();
      sent.onDeliver(message);
    }
    message.value = 2;
    expect(() => {
      sent.release();
    }).toThrow(CHANGED);
  },
);

test.each(['sender', 'receiver'])(
  "late in a run, a message is hashed once more, which detects the %s's mutation",
  (who) => {
    const digest = new Digest();
    const sent = new MutationDetector(words, digest);
    for (let i = 0; i < CLOSELY_CHECKED_MESSAGES; i++) sendWord(sent, i);
    sent.release();
    const hashes = jest.spyOn(digest, 'reset');
    const message = sendWord(sent, 1);
    if (who === 'sender') message.value = 2;
    sent.release();
    sent.onDeliver(message);
    if (who === 'receiver') message.value = 2;
    expect(() => {
      sent.release();
    }).toThrow(`${CHANGED}, by its sender or a receiver`);
    expect(hashes).toHaveBeenCalledTimes(1);
  },
);

test('every message that a node handled is checked exactly once', () => {
  const sent = new MutationDetector(words);
  sendWord(sent, 1);
  const second = sendWord(sent, 2);
  sendWord(sent, 3);
  second.value = 0;
  expect(() => {
    sent.release();
  }).toThrow(CHANGED);
  // The next node must not be blamed for the same mutation.
  sent.release();
});

test('a later mutation is detected when the message is delivered or sent again', () => {
  const sent = new MutationDetector(words);
  const message = sendWord(sent, 1);
  sent.release();
  message.value = 2;
  // No node is handling the message, so nothing is checked.
  sent.release();
  expect(() => {
    sent.onDeliver(message);
  }).toThrow(CHANGED);
  sent.onSend(message, 0, 0);
  expect(() => {
    sent.release();
  }).toThrow(CHANGED);
});

test('a message is left as it was, and can be frozen or shared by runs', () => {
  const first = new MutationDetector(words);
  const second = new MutationDetector(words);
  const message = sendWord(first, 1);
  expect(Reflect.ownKeys(message)).toEqual(['kind', 'value']);
  message.value = 2;
  send(second, message);
  send(second, Object.freeze({ kind: 'word', value: 3 }));
  second.release();
  message.value = 1;
  first.release();
  expect(() => {
    second.onDeliver(message);
  }).toThrow(CHANGED);
});
