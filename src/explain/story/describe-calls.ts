/** Describes the system calls of a step: what it received, and what it then did. */

import { pluralize } from '../../common/pluralize';
import type { Address } from '../../host/base/address';
import { addressOf } from '../../runtime/machine/addresses';
import { describeAppEvent, shorten } from '../format/describe-app-event';
import {
  decodePayload,
  excerpt,
  ownHeaders,
  type Payload,
  readable,
  valuesIn,
  wordsIn,
} from '../format/payload';
import { durationOf, type TickLength, timeOf } from '../format/times';
import { withSource } from '../render/format-source';
import { stackOf } from './helpers';
import { type Act, isSameLine, isTruncation, type Message, type SystemTrace } from './system-trace';
import type { Detail, Source } from '../model/story';

/** The number of characters for the body of a message, and for the content of a file. */
const WIDTH = { message: 52, file: 32 };
/** A message that took longer says when it was sent, and a connection that was silent for longer is idle. */
const LATE_TICKS = 100;
const IDLE_TICKS = 1000;
/** The number of characters that the viewer shows of each text of a step. */
const DETAIL_MAX = 4000;
const FILE_VERBS: Partial<Record<Act['name'], string>> = {
  unlink: 'deleted',
  rmdir: 'deleted',
  truncate: 'truncated',
  fsync: 'synced',
};

/** Something that a step did, with the act that stands for it. */
export interface Fact {
  readonly act: Act;
  readonly text: string;
  /** Whether it says that a message was sent. */
  readonly isSend?: boolean;
}

export class CallDescriber {
  /** Long payloads are cut to the parts that have these values. */
  values: readonly string[] = [];
  private readonly payloads = new Map<Message, Payload>();
  /** For each message, the most similar one: an earlier one if possible, and with the same body. */
  private readonly alike = new Map<Message, Message>();
  /** The first message of a broadcast, for each of the others. */
  private readonly originals = new Map<Message, Message>();

  constructor(
    readonly trace: SystemTrace,
    private readonly ticks: TickLength,
    private readonly nameOf: (host: Address) => string,
  ) {
    const latest = new Map<string, Message>();
    for (const { acts } of trace.turns.values())
      for (const { name, message } of acts) {
        if (name !== 'send' || message === undefined) continue;
        const { name: title, body } = this.payloadOf(message);
        const kind = `${message.origin.node} ${title}`;
        const earlier = latest.get(`${kind}\n${body}`) ?? latest.get(kind);
        const isCopy = earlier?.origin === message.origin && this.payloadOf(earlier).body === body;
        if (isCopy) this.originals.set(message, earlier);
        if (isCopy) continue;
        latest.set(kind, message).set(`${kind}\n${body}`, message);
        if (earlier === undefined) continue;
        this.alike.set(message, earlier);
        if (!this.alike.has(earlier)) this.alike.set(earlier, message);
      }
  }

  payloadOf(message: Message): Payload {
    const { bytes, label, framing, send } = message;
    if (!this.payloads.has(message)) {
      const isDatagram = send.connection === undefined;
      const payload = decodePayload(bytes, isDatagram ? undefined : label, framing);
      this.payloads.set(message, isDatagram ? { ...payload, name: label! } : payload);
    }
    return this.payloads.get(message)!;
  }

  peerOf({ target }: Act): string {
    const host = target.replace(/:\d+$/, '');
    const address = host.endsWith('.255') ? undefined : addressOf(host);
    return address === undefined ? host : this.nameOf(address);
  }

  /** Returns the values that some acts received, sent or newly stored. A reply has its request's. */
  valuesOf(acts: readonly Act[]): Set<string> {
    const ofMessage = (message: Message | undefined): string[] => {
      if (message === undefined) return [];
      const payload = this.payloadOf(message);
      const headers = ownHeaders(payload).map((line) => line.replace(/^[^:]*: */, ''));
      const path = wordsIn(/ \/.*/.exec(payload.name)?.[0] ?? '');
      return [...path, ...headers, ...valuesIn(payload.body), ...ofMessage(message.request)];
    };
    const ofFile = ({ name, target, data, previous }: Act) => {
      const isRewrite =
        name === 'write' && acts.some((act) => isTruncation(act) && act.target === target);
      const old = new Map<string, number>();
      for (const value of isRewrite ? valuesIn(previous?.data ?? '') : [])
        old.set(value, (old.get(value) ?? 0) + 1);
      // A file that is rewritten has a new value if it has it more often than before.
      return valuesIn(data).filter(
        (each) => old.set(each, (old.get(each) ?? 0) - 1).get(each)! < 0,
      );
    };
    return new Set(acts.flatMap((act) => (act.args ? ofFile(act) : ofMessage(act.message))));
  }

  /** Returns the body and the headers of a message, with those that it lacks in comparison. */
  contentOf(message: Message): string {
    const payload = this.payloadOf(message);
    const similar = this.alike.get(this.originals.get(message) ?? message);
    const other = similar ? this.payloadOf(similar) : payload;
    const nameOf = (header: string) => header.split(':')[0]!.toLowerCase();
    const headers = ownHeaders(payload);
    const missing = ownHeaders(other)
      .map(nameOf)
      .filter((name) => !headers.map(nameOf).includes(name));
    const isNew = (header: string) => Number(!other.head.includes(header));
    return [
      excerpt(payload.body, WIDTH.message, similar && other.body, this.values),
      ...headers
        .sort((a, b) => isNew(b) - isNew(a))
        .slice(0, 2)
        .map((each) => shorten(each, WIDTH.file)),
      ...missing.map((name) => `without ${name}`),
    ]
      .filter(Boolean)
      .join(', ');
  }

  /** @param isBrief whether to leave out the content, because the sender's step shows it */
  inputOf(acts: readonly Act[], isBrief = false): string | undefined {
    const read = acts.find(({ name, message }) => name === 'receive' && message !== undefined);
    if (read === undefined) return undefined;
    const message = read.message!;
    const { origin, overtaker, bytes, label, framing, send } = message;
    const count = acts.filter((each) => each.name === 'receive' && each.message === message).length;
    const isPart = message.receive === read && read.data.length < bytes.length;
    // Node.js joins the parts of HTTP and WebSocket messages, unless the run ends before they are whole.
    const isSplit =
      isPart &&
      (read.fault !== undefined ||
        (label ?? framing) === undefined ||
        (count === 1 && message.read < bytes.length));
    const notes = [
      isSplit &&
        `a split read, at first only ${read.data.length} of ${bytes.length} bytes${(label ?? framing) ? '' : `: ${excerpt(readable(read.data), WIDTH.file)}`}`,
      (overtaker !== undefined || read.turn.time - origin.time > LATE_TICKS) &&
        `sent at ${timeOf(origin.time, this.ticks)}`,
      overtaker &&
        `overtaken by the ${overtaker.label === label ? 'one' : (overtaker.label ?? 'data')} sent at ${timeOf(overtaker.origin.time, this.ticks)}`,
      message.isOpen === false && message.reply === undefined && 'never answered',
    ].filter(Boolean);
    const sender = send === read ? this.peerOf(read) : this.nameOf(origin.node);
    const words = [
      this.payloadOf(message).name,
      isBrief ? '' : this.contentOf(message),
      `from ${sender}`,
    ];
    return [...words, notes.length > 0 && `(${notes.join(', ')})`].filter(Boolean).join(' ');
  }

  /** Lists what some acts did, in order. Routine calls are left out, and so are reads of sockets. */
  factsOf(acts: readonly Act[]): Fact[] {
    const facts: Fact[] = [];
    for (const act of acts) {
      const text = act.args ? this.describeFileCall(act, acts) : this.describeSocketCall(act, acts);
      const last = facts.at(-1);
      if (last?.isSend === true && this.isBroadcast(last.act, act))
        facts[facts.length - 1] = { ...last, text: `${last.text}, ${this.peerOf(act)}` };
      else if (text !== undefined && text !== last?.text)
        facts.push({ act, text, isSend: isSent(act) });
      // An error and a short write speak for themselves.
      if (act.fault && act.fault.fault !== 'short-write' && act.result?.code === undefined)
        facts.push({ act, text: this.describeFault(act) });
    }
    return facts;
  }

  /** Adds the line of a fact, unless that is the line of its step or of the fact before it. */
  locate(facts: readonly Fact[], source: Source | undefined): string[] {
    let previous = source;
    return facts.map(({ act, text }) => {
      const line = this.trace.helpers.lineOf(act.site);
      // A reply from another file comes from a function that sends them all.
      const isRoutine = act.isRequest === false && line?.file !== source?.file;
      if (line === undefined || isRoutine || isSameLine(line, previous)) return text;
      return withSource(text, (previous = line));
    });
  }

  /** Returns what the viewer shows of a step: whole messages and writes, call stacks and the console. */
  detailsOf(acts: readonly Act[], lastEvent: number): Detail[] {
    const whole = (message: Message) => {
      const { head, body } = this.payloadOf(message);
      return [head.join('\n'), body].filter(Boolean).join('\n\n');
    };
    const messages = [
      ...new Set(
        acts.flatMap(({ name, message }) => (/^(send|receive)$/.test(name) ? (message ?? []) : [])),
      ),
    ];
    const facts = this.factsOf(acts);
    const output = [...this.trace.turns.values()]
      .filter(({ node, id }) => node === acts[0]?.turn.node && id <= lastEvent)
      .flatMap((turn) =>
        turn.acts.flatMap(({ name, data }) => (name.startsWith('std') ? data : [])),
      );
    const changes = acts.filter(
      (act) =>
        act.result &&
        (isTruncation(act) || /^(write|rename|unlink|truncate|mkdir|rmdir)$/.test(act.name)),
    );
    const details = [
      ...messages.flatMap((message) => {
        const isSent = acts.includes(message.send) && message.send.name === 'send';
        const own = {
          title: isSent ? `Sent to ${this.peerOf(message.send)}` : 'Received',
          text: whole(message),
        };
        const { reply } = message;
        if (reply === undefined || messages.includes(reply)) return own;
        const title = `Its response, at ${timeOf(reply.origin.time, this.ticks)}`;
        return [own, { title, text: whole(reply) }];
      }),
      {
        title: 'Files changed',
        text: changes
          .map(({ name, target, data }) => `${name} ${target}${data && `\n${readable(data)}`}`)
          .join('\n'),
      },
      {
        title: 'Call stacks',
        text: facts
          .flatMap(({ act, text }) => [
            shorten(text),
            ...stackOf(act.site).map((each) => `  at ${each.file}:${each.line}`),
          ])
          .join('\n'),
      },
      { title: 'Console so far', text: output.join('\n').slice(-DETAIL_MAX) },
    ];
    return details.flatMap(({ title, text }) =>
      text === ''
        ? []
        : { title, text: text.length > DETAIL_MAX ? `${text.slice(0, DETAIL_MAX)}...` : text },
    );
  }

  /** @param isAlone whether the text stands without a description of the call */
  describeFault({ fault, name, target, message }: Act, isAlone = false): string {
    const { fault: kind, ticks, key } = fault!;
    const data = isAlone && message ? this.payloadOf(message).name : 'it';
    const it = message ? data : name === 'connect' ? `its connection to ${target}` : key;
    const own = message ? `had its ${it}` : `had ${it}`;
    const length = durationOf(ticks, this.ticks);
    if (kind === 'delay')
      return `${isAlone ? `${own} delayed` : `the network delayed ${it}`} by ${length}`;
    if (kind === 'hold')
      return `${isAlone ? `${own} held` : `the network held ${it}`} until a retry`;
    if (kind === 'short-write') return `had a short write to ${target}`;
    const gerund = { send: 'sending', receive: 'receiving' }[name as string];
    return describeAppEvent(fault!, this.ticks, gerund ? `${gerund} ${it}` : `${name} ${target}`);
  }

  /** Whether two acts have sent what reads as the same request. */
  private isBroadcast(first: Act, second: Act): boolean {
    const wordsOf = ({ message }: Act) =>
      `${this.payloadOf(message!).name} ${this.contentOf(message!)}`;
    return isSent(second) && !isReply(second) && wordsOf(first) === wordsOf(second);
  }

  private describeSocketCall(act: Act, acts: readonly Act[]): string | undefined {
    const { name, message, previous, turn, data } = act;
    const peer = this.peerOf(act);
    if (name === 'stdout' || name === 'stderr')
      return `logged ${JSON.stringify(shorten(firstLineOf(data)))}`;
    if (name === 'send' && message !== undefined) {
      const title = this.payloadOf(message).name;
      const content = this.contentOf(message);
      const status = /^\d+/.exec(title)?.[0];
      const isAsked = acts.some((each) => each.message === message.request);
      const request = isAsked ? '' : `to${title.slice(status?.length)}`;
      const words = status
        ? [isSent(act) ? 'replied' : 'tried to reply', status, content, request]
        : [isSent(act) ? 'sent' : 'tried to send', title, content, 'to', peer];
      return words.filter(Boolean).join(' ');
    }
    const request = message && `${this.payloadOf(message).name} to ${peer}`;
    if (name.startsWith('E')) return `got ${name} ${request ? `for ${request}` : `from ${peer}`}`;
    if (name === 'ended' && request)
      return `${peer} closed the connection without a reply to ${this.payloadOf(message).name}`;
    if (name !== 'closed' || previous === undefined) return undefined;
    const since = (start: { readonly time: number }) =>
      durationOf(turn.time - start.time, this.ticks);
    if (request) return `gave up on ${request} after ${since(message.origin)} without a reply`;
    if (previous.name === 'connect' && !previous.isAccepted && turn.kind === 'timer')
      return `gave up connecting to ${peer} after ${since(previous.turn)}`;
    const isIdle = turn.time - previous.turn.time >= IDLE_TICKS;
    return isIdle
      ? `closed its connection with ${peer}, idle for ${since(previous.turn)}`
      : undefined;
  }

  /** A write to a temporary file that the same step renames counts as one to the final name. */
  private describeFileCall(act: Act, acts: readonly Act[]): string | undefined {
    const { name, target, data, result, args, previous } = act;
    if (result === undefined) return undefined;
    const before = acts.slice(0, acts.indexOf(act));
    const after = acts.slice(acts.indexOf(act) + 1);
    const isWriteTo = (path: unknown) => (each: Act) =>
      each.name === 'write' && each.target === path && each.result?.value !== undefined;
    if (result.code === 'ENOENT')
      return act.turn.kind === 'timer' ? undefined : `found no ${target}`;
    if (result.code !== undefined)
      return result.code === 'EEXIST' && name === 'mkdir'
        ? undefined
        : `${name} ${target} failed with ${result.code}${result.stored ? ` after ${result.stored} of ${pluralize(data.length, 'byte')}` : ''}`;
    // What the run did not write comes from the project, and may be a secret that a CI log would keep.
    if (name === 'read' && previous === undefined && data !== '') return `read ${target}`;
    // Compared with itself, a text shows its end, which is where a log is torn.
    if (name === 'read')
      return data === '' && before.some((each) => each.name === name && each.target === target)
        ? undefined
        : `read ${target} ${this.excerptOfFile(data, data) || '(empty)'}`;
    if (name === 'write') {
      const { count } = result.value as { count: number };
      const rename = after.find(
        (each) =>
          each.name === 'rename' &&
          each.args![0] === target &&
          each.result?.code === undefined &&
          each.result,
      );
      const content = this.excerptOfFile(
        data.slice(0, count),
        (rename ?? act).previous?.data ?? '',
      );
      if (count < data.length)
        return `wrote ${count} of ${pluralize(data.length, 'byte')} to ${target}, a short write: ${content}`;
      return `wrote ${(rename ?? act).target} ${content}${act.isSynced ? '' : ' without fsync'}`;
    }
    if (name === 'rename')
      return before.some(isWriteTo(args![0]))
        ? undefined
        : `renamed ${String(args![0])} to ${target}`;
    if (isTruncation(act)) return after.some(isWriteTo(target)) ? undefined : `emptied ${target}`;
    // A sync is news only if another step made the write.
    if (
      name === 'fsync' &&
      (previous === undefined ||
        before.includes(previous) ||
        act.turn.time - previous.turn.time > LATE_TICKS)
    )
      return undefined;
    return FILE_VERBS[name] && `${FILE_VERBS[name]} ${target}`;
  }

  private excerptOfFile(bytes: string, other: string): string {
    return excerpt(
      readable(bytes),
      WIDTH.file,
      readable(other),
      bytes.includes('\n') && bytes === other ? [] : this.values,
    );
  }
}

/** An error is printed in brackets, because it has no stack trace. */
export function firstLineOf(output: string): string {
  return output.split('\n')[0]!.replace(/\[(\w*Error\b.*)\]( \{)?$/, '$1');
}

export function isReply({ name, message }: Act): boolean {
  return name === 'send' && /^\d/.test(message?.label ?? '');
}

function isSent({ name, message, fault }: Act): boolean {
  const isPrevented = fault?.fault === 'reset' && fault.before === 'call';
  return name === 'send' && message !== undefined && !isPrevented;
}
