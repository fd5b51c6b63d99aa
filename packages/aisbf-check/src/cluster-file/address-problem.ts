import { didYouMean } from './did-you-mean.js';

const MAX_PORT = 65_535;

/**
 * Explains why a text is not a valid URL for one of these protocols. The message never quotes the text, which may contain a password.
 * @param form the part after the protocol in the suggested URL, such as `HOST:PORT`
 */
export function addressProblem(text: string, protocols: readonly string[], form: string): string {
  const [, scheme = '', rest = ''] = /^([\w+.-]+:)\/\/(.*)$/.exec(text) ?? [];
  const generalAdvice = `not a valid address: write ${protocols.map((protocol) => `${protocol}//${form}`).join(' or ')}`;
  const schemeNames = protocols.map((protocol) => protocol.slice(0, -1));
  if (!protocols.includes(scheme.toLowerCase())) return `${generalAdvice}${didYouMean(scheme.slice(0, -1), schemeNames)}`;
  if (/[/?#].*@/.test(rest)) return 'not a valid address: percent-encode / ? and # in the password';
  const [host = ''] = rest.replace(/^.*@/, '').split(/[/?#]/);
  if (/^[\da-f]*:[\da-f]*:[\da-f:]+$/i.test(host)) return 'not a valid address: write an IPv6 address in brackets, [ADDRESS]:PORT';
  const port = /[:;]([^\]]*)$/.exec(host)?.[1];
  const isBadPort = port !== undefined && !(/^\d+$/.test(port) && Number(port) <= MAX_PORT);
  return isBadPort ? `not a valid port: write a number from 1 to ${MAX_PORT} after the colon` : generalAdvice;
}
