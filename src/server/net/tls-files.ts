/** The files of `--tls-cert`, `--tls-key` and `--tls-ca`: their validation, renewal and expiry. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { InputError } from '../../common/input-error';
import { mapDefined } from '../../common/omit-undefined';
import { type Certificates, type CertificateStatus, verifyChain } from './tls';

const POLL_MS = 10_000;
const DAY_MS = 86_400_000;
/** Warnings start this long before expiry, or in the last quarter of a shorter lifetime. */
const WARNING_MS = 30 * DAY_MS;
const UNKNOWN_ROOT = /SELF_SIGNED|UNABLE_TO_GET_ISSUER/;

export interface TlsFlags {
  readonly tlsCert?: string | undefined;
  readonly tlsKey?: string | undefined;
  readonly tlsCa?: string | undefined;
}

type Pems = Record<'cert' | 'key' | 'ca', Buffer | undefined>;
type Log = (event: string, text: string) => void;

interface Loaded {
  readonly pems: Pems;
  /** The server's own certificate, followed by its intermediates. */
  readonly chain: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
  /** The authorities that have signed a certificate of the chain. */
  readonly issuers: readonly X509Certificate[];
}

export class TlsFiles implements CertificateStatus {
  /** The server's own credentials, if it has any. The fields change with each renewal. */
  readonly certificates: Certificates | undefined;
  /** The fields of `certificates`. A proxy can have a CA alone. */
  readonly pems: Pems;
  /** The end of the latest poll. Polls run in turn, so that older files never replace newer ones. */
  polled = Promise.resolve();
  private loaded: Loaded;
  private lastProblem: string | undefined;
  private readonly warnedDays = new Map<string, number>();

  /**
   * @param role a node's CA must also accept the node itself; a proxy's only verifies the nodes
   * @throws InputError if the files cannot be used
   */
  constructor(
    private readonly flags: TlsFlags,
    private readonly role: 'node' | 'proxy',
    private readonly readPem: (file: string) => Buffer,
  ) {
    const { tlsCert, tlsKey, tlsCa } = flags;
    const needsPair = tlsCert ?? tlsKey ?? (role === 'node' ? tlsCa : undefined);
    if (needsPair !== undefined && (tlsCert === undefined || tlsKey === undefined))
      throw new InputError('TLS', 'both --tls-cert and --tls-key are required');
    this.loaded = parse(flags, this.read());
    this.pems = { ...this.loaded.pems };
    this.certificates = tlsCert === undefined ? undefined : (this.pems as Certificates);
  }

  /** Until the process exits, loads renewed files periodically and on SIGHUP, and warns of expiry. */
  watch(log: Log): void {
    const poll = (isSignal = false) => {
      this.polled = this.polled.then(async () => {
        if (isSignal) this.lastProblem = undefined;
        const hasNews = await this.reload(log);
        this.warnOfExpiry(log);
        if (isSignal && !hasNews) log('tlsUnchanged', 'received SIGHUP; no TLS file has changed');
      });
    };
    process.on('SIGHUP', poll.bind(this, true));
    setInterval(poll, POLL_MS).unref();
    this.warnOfExpiry(log);
  }

  expiries(): [file: string, unixMs: number][] {
    return this.limitingCertificates().map(([file, certificate]) => [file, endOf(certificate)]);
  }

  healthProblem(): string | undefined {
    const [own] = this.loaded.chain;
    if (own === undefined || Date.now() <= endOf(own)) return undefined;
    return `the TLS certificate expired at ${formatTime(endOf(own))}`;
  }

  private read(): Pems {
    const { tlsCert, tlsKey, tlsCa } = this.flags;
    const [cert, key, ca] = [tlsCert, tlsKey, tlsCa].map((file) => mapDefined(file, this.readPem));
    return { cert, key, ca };
  }

  /** Replaces all files or none. Returns whether they differ from those in use. */
  private async reload(log: Log): Promise<boolean> {
    try {
      const { tlsCert, tlsKey, tlsCa } = this.flags;
      for (const file of [tlsCert, tlsKey, tlsCa]) await mapDefined(file, prefetch);
      const pems = this.read();
      if (isDeepStrictEqual(pems, this.pems)) {
        this.lastProblem = undefined;
        return false;
      }
      const renewed = parse(this.flags, pems);
      await this.checkRenewal(renewed);
      this.loaded = renewed;
      Object.assign(this.pems, pems);
      this.lastProblem = undefined;
      this.warnedDays.clear();
      log('tlsReloaded', 'reloaded the TLS files; new connections use them');
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.lastProblem)
        log('tlsReloadFailed', `warning: keeping the previous TLS files: ${message}`);
      this.lastProblem = message;
    }
    return true;
  }

  /** Rejects well-formed files with which new connections would fail. */
  private async checkRenewal(renewed: Loaded): Promise<void> {
    const [own] = renewed.chain;
    if (own === undefined) return;
    const reject = (problem: string) => new InputError(this.flags.tlsCert!, problem);
    if (Date.now() < startOf(own))
      throw reject(`the certificate is not valid until ${formatTime(startOf(own))}`);
    if (Date.now() > endOf(own))
      throw reject(`the certificate expired at ${formatTime(endOf(own))}`);
    if (this.role === 'node' && renewed.issuers.length === 0 && this.loaded.issuers.length > 0)
      throw reject('the certificate is not signed by a CA in --tls-ca; add its CA or intermediate');
    const code = await this.chainError(renewed);
    // If the files in use fail too, either they are useless or clients verify them differently.
    if (code !== undefined && (await this.chainError(this.loaded)) === undefined)
      throw reject(`OpenSSL rejects the chain (${code}); check its intermediates, CA and usages`);
  }

  private async chainError({ pems, chain, issuers }: Loaded): Promise<string | undefined> {
    const ca = this.role === 'node' && issuers.length > 0 ? pems.ca : undefined;
    const code = await verifyChain({ ...(pems as Certificates), ca });
    if (code === undefined || ca !== undefined) return code;
    // Only the clients know the root, and without it OpenSSL skips the last intermediate's dates.
    const signers = chain.map((signed) => chain.filter((c) => signed.checkIssued(c)));
    const hasOnly = (test: (c: X509Certificate) => boolean) =>
      signers.some((list) => list.length > 0 && list.every(test));
    if (hasOnly((c) => Date.now() > endOf(c))) return 'CERT_HAS_EXPIRED';
    if (hasOnly((c) => Date.now() < startOf(c))) return 'CERT_NOT_YET_VALID';
    // The root may have signed a lone certificate, unless an intermediate in use did.
    const isIssuer = (c: X509Certificate) => c.subject !== c.issuer && chain[0]!.checkIssued(c);
    const isDirect = chain.length === 1 && !this.loaded.chain.some(isIssuer);
    return UNKNOWN_ROOT.test(code) || (isDirect && code.includes('LEAF')) ? undefined : code;
  }

  /** For each file, the certificate whose expiry ends its use. A bundle may hold retired CAs. */
  private limitingCertificates(): [file: 'cert' | 'ca', X509Certificate][] {
    const { chain, authorities, issuers } = this.loaded;
    const byEnd = (list: readonly X509Certificate[]) =>
      list.toSorted((a, b) => endOf(a) - endOf(b));
    const cert = byEnd(chain).at(0);
    const ca = byEnd(issuers.length > 0 ? issuers : authorities).at(-1);
    const found: ['cert' | 'ca', X509Certificate][] = cert ? [['cert', cert]] : [];
    return ca ? [...found, ['ca', ca]] : found;
  }

  /** Logs once a day, and at the moment of expiry. */
  private warnOfExpiry(log: Log): void {
    for (const [file, certificate] of this.limitingCertificates()) {
      const end = endOf(certificate);
      const left = end - Date.now();
      const days = Math.floor(left / DAY_MS);
      const isNear = left < Math.min(WARNING_MS, (end - startOf(certificate)) / 4);
      if (!isNear || this.warnedDays.get(file) === days) continue;
      this.warnedDays.set(file, days);
      const [event, verb] = left < 0 ? ['tlsExpired', 'expired'] : ['tlsExpiring', 'expires'];
      log(
        event,
        `warning: the certificate in --tls-${file} ${verb} at ${formatTime(end)}; renew it`,
      );
    }
  }
}

/** Waits for a stalled disk off the main thread. Errors are left for `readPem` to explain. */
async function prefetch(file: string): Promise<void> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined);
  await handle?.read().catch(() => undefined);
  await handle?.close();
}

function parse({ tlsCert = '', tlsKey = '', tlsCa = '' }: TlsFlags, pems: Pems): Loaded {
  const chain = parseCertificates(tlsCert, pems.cert);
  const authorities = parseCertificates(tlsCa, pems.ca);
  try {
    if (pems.key !== undefined) {
      // OpenSSL accepts a key of another algorithm than the certificate's, and fails each handshake.
      if (!chain[0]!.checkPrivateKey(createPrivateKey(pems.key)))
        throw new Error('the key does not match the certificate');
      createSecureContext(pems);
    }
  } catch (error) {
    const place = `--tls-cert ${tlsCert}, --tls-key ${tlsKey}`;
    throw new InputError(place, `cannot be used: ${(error as Error).message}`);
  }
  const issuers = authorities.filter(({ publicKey }) => chain.some((c) => c.verify(publicKey)));
  return { pems, chain, authorities, issuers };
}

/** Parses every certificate, because OpenSSL ignores the rest of a CA file after a damaged one. */
function parseCertificates(file: string, pem: Buffer | undefined): X509Certificate[] {
  if (pem === undefined) return [];
  const blocks = pem.toString('latin1').split(/(?=-----BEGIN )/);
  const certificates = blocks.filter((block) => /^-----BEGIN [\w ]*CERTIFICATE-/.test(block));
  if (certificates.length === 0) throw new InputError(file, 'the file contains no certificate');
  try {
    return certificates.map((block) => new X509Certificate(block));
  } catch {
    throw new InputError(file, 'the file contains an incomplete or damaged certificate');
  }
}

const startOf = ({ validFrom }: X509Certificate) => Date.parse(validFrom);
const endOf = ({ validTo }: X509Certificate) => Date.parse(validTo);
const formatTime = (unixMs: number) => new Date(unixMs).toISOString().replace('.000', '');
