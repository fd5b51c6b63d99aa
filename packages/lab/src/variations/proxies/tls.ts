import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeAuthority } from '../../net/certificate.js';
import type { Site } from '../variation.js';
import { nginx } from './nginx.js';
import type { ProxyConfig } from './start-proxy.js';

/** Returns the path of the CA certificate that clients must trust. */
export const authorityFile = ({ lab }: Site): string => join(lab.internals.warden.dir, 'company-authority.pem');

/**
 * Returns a configuration of nginx that terminates TLS. Its certificate comes from a private CA and expires in the variation's `daysLeft`.
 */
export async function nginxWithTls(site: Site): Promise<ProxyConfig> {
  const authority = makeAuthority();
  const { cert, key } = authority.issue('aisbf', site.drawn('daysLeft'));
  const file = join(site.lab.internals.warden.dir, 'company-server.pem');
  await writeFile(authorityFile(site), authority.cert);
  await writeFile(file, `${cert}${key}`, { mode: 0o600 });
  const server = `ssl_certificate "${file}"; ssl_certificate_key "${file}"; add_header x-scheme $scheme always;`;
  return nginx({ listen: 'ssl http2', server });
}
