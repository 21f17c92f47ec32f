/**
 * Splits `host:port` into its host and the digits of its port. An IPv6 address must be in brackets,
 * as in `[::1]:7001`. Returns undefined if the text has another form.
 */
export function splitHostPort(text: string): { host: string; port: string } | undefined {
  const [, inBrackets, plain, port] = /^(?:\[([^\]]+)\]|([^:]+)):([0-9]+)$/.exec(text) ?? [];
  const host = inBrackets ?? plain;
  return host === undefined || port === undefined ? undefined : { host, port };
}
