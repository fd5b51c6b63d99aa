import type { Tls } from '../../../cluster-file/cluster.js';
import { readConfigurationText } from '../../../cluster-file/read-text.js';
import { omitUndefined } from '../../../model/omit-undefined.js';

export interface TlsFiles {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

export async function tlsOptions({ ca, cert, key }: Tls): Promise<TlsFiles> {
  const read = async (path: string | undefined): Promise<string | undefined> =>
    path === undefined ? undefined : readConfigurationText(path);
  const [caText, certText, keyText] = await Promise.all([read(ca), read(cert), read(key)]);
  return omitUndefined({ ca: caText, cert: certText, key: keyText });
}
