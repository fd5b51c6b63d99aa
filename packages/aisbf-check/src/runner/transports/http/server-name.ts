import { isIP } from 'node:net';
import type { HttpTarget } from './http-target.js';

/** URLs write an IPv6 address as `[::1]`, but TLS expects `::1`. */
const withoutBrackets = (hostname: string): string => hostname.replace(/^\[(.*)\]$/, '$1');

const hostOf = ({ url, host }: HttpTarget): string =>
  withoutBrackets(host === undefined ? url.hostname : new URL(`https://${host}`).hostname);

/** Returns the name that the target's TLS certificate must have. The `serverName` setting wins, then the Host header, then the URL. */
export const serverNameOf = (target: HttpTarget): string => target.tls?.serverName ?? hostOf(target);

/** Returns the name to send as SNI. An IP address must not be sent (RFC 6066, section 3). */
export const sentServerName = (name: string): string | undefined => (isIP(name) === 0 ? name : undefined);
