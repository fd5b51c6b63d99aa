import { encodedFormsOf } from 'aisbf-check/runs';
import { escapeRegExp } from 'es-toolkit';
import type { Lab } from '../../model/lab.js';

/** These stand for the lab's addresses and secrets in a written spec. */
export const REMOVED_ADDRESS = 'removed.invalid';
export const REMOVED_SECRET = 'REMOVED';

/** The default reply of a simulated provider has a counter, and names the member whose turn it was. */
const DEFAULT_REPLY = /hello from [^\s"\\]+ n=\d+ model=[^\s"\\]+/g;

const anyOf = (texts: readonly string[]): string => texts.map(escapeRegExp).join('|');

/** Returns a function that replaces what differs from one lab to the next: addresses, secrets and default replies. */
export function labValueRemover(lab: Lab): (text: string) => string {
  const { tokens, nodes, ...passwords } = lab.internals.secrets;
  const secrets = new RegExp(anyOf([tokens, nodes, passwords].flatMap((values) => Object.values(values).flatMap(encodedFormsOf))), 'g');
  const servers = [lab.balancer, lab.internals.cluster.current().entry, lab.staging, ...lab.nodes].map(({ url }) => new URL(url));
  const endpoints = [...servers.map(({ hostname, port }) => ({ host: hostname, port })), lab.mysql.endpoint, lab.redis.endpoint];
  const hosts = anyOf(['localhost', ...endpoints.map(({ host }) => host)]);
  const addresses = new RegExp(`(${hosts})(:|%3A)(${anyOf(endpoints.map(({ port }) => String(port)))})(?!\\d)`, 'gi');
  return (text) => text.replace(secrets, REMOVED_SECRET).replace(addresses, REMOVED_ADDRESS).replace(DEFAULT_REPLY, 'Hello.');
}
