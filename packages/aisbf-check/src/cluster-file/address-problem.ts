import { didYouMean } from '../model/did-you-mean.js';

const MAX_PORT = 65_535;

const PROTOCOL_AND_REST = /^([\w+.-]+:)\/\/(.*)$/;
/** Matches a password with an unencoded `/`, `?` or `#`, as in `user:pa/ss@host`. */
const UNENCODED_PASSWORD = /[/?#].*@/;
export const UNENCODED_PASSWORD_PROBLEM = 'not a valid address; percent-encode / ? and # in the password';
const IPV6_WITHOUT_BRACKETS = /^[\da-f]*:[\da-f]*:[\da-f:]+$/i;
/** Captures the text after the colon of `HOST:PORT`, or after a semicolon that was typed in its place. */
const PORT_TEXT = /[:;]([^\]]*)$/;
/**
 * The message never quotes the text, which may contain a password.
 * @param protocols the allowed protocols with their colon, such as `https:`
 * @param form the part after the protocol in the suggested URL, such as `HOST:PORT`
 */
export function addressProblem(text: string, protocols: readonly string[], form: string): string {
  const [, protocol = '', afterProtocol = ''] = PROTOCOL_AND_REST.exec(text) ?? [];
  const generalAdvice = `not a valid address; write ${protocols.map((allowed) => `${allowed}//${form}`).join(' or ')}`;
  const withoutColon = (name: string): string => name.slice(0, -1);
  if (!protocols.includes(protocol.toLowerCase()))
    return `${generalAdvice}${didYouMean(withoutColon(protocol), protocols.map(withoutColon))}`;
  if (UNENCODED_PASSWORD.test(afterProtocol)) return UNENCODED_PASSWORD_PROBLEM;
  const afterCredentials = afterProtocol.replace(/^.*@/, '');
  const [hostAndPort = ''] = afterCredentials.split(/[/?#]/);
  if (IPV6_WITHOUT_BRACKETS.test(hostAndPort)) return 'not a valid address; write an IPv6 address in brackets, [ADDRESS]:PORT';
  const port = PORT_TEXT.exec(hostAndPort)?.[1];
  if (port === undefined) return generalAdvice;
  const isValidPort = /^\d+$/.test(port) && Number(port) <= MAX_PORT;
  return isValidPort ? generalAdvice : `not a valid port; write a number from 1 to ${MAX_PORT} after the colon`;
}
