import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createCertificateAuthority } from '../../components/net/certificate.js';
import type { VariationContext } from '../variation.js';
import { nginx } from './nginx.js';
import type { ProxyConfig } from './start-proxy.js';

const labFolderOf = ({ lab }: VariationContext): string => lab.internals.watchdog.dir;

export const caCertificatePath = (context: VariationContext): string => join(labFolderOf(context), 'company-authority.pem');

export async function nginxWithTls(context: VariationContext): Promise<ProxyConfig> {
  const authority = await createCertificateAuthority();
  const { cert, key } = authority.issue('aisbf', context.chosenValue('daysLeft'));
  const file = join(labFolderOf(context), 'company-server.pem');
  await writeFile(caCertificatePath(context), authority.cert);
  await writeFile(file, `${cert}${key}`, { mode: 0o600 });
  const server = `ssl_certificate "${file}"; ssl_certificate_key "${file}"; add_header x-scheme $scheme always;`;
  return nginx({ listen: 'ssl http2', server });
}
