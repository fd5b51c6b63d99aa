import type { Cluster } from '../cluster-file/cluster.js';
import { proxyUses } from '../cluster-file/proxy-for.js';

/** The HTTP proxy that the probes of a run used. */
export interface ProxyDocument {
  readonly declaredBy: 'cluster file' | '--proxy';
  /** `env` means that the addresses come from the proxy variables of the environment. */
  readonly source: 'url' | 'env';
  /** Maps each target, such as `aisbf-1` or `balancer`, to the address of its proxy without credentials. Null means a direct connection. */
  readonly places: { readonly [place: string]: string | null };
}

export function proxyDocument(cluster: Cluster): ProxyDocument | undefined {
  if (cluster.proxy === undefined) return undefined;
  const { by, source } = cluster.proxy;
  return {
    declaredBy: by === 'file' ? 'cluster file' : '--proxy',
    source,
    places: Object.fromEntries(proxyUses(cluster).map(({ place, proxy }) => [place, proxy ?? null])),
  };
}

const MAX_LISTED_TARGETS = 8;

function listTargets(targets: readonly string[]): string {
  if (targets.length <= MAX_LISTED_TARGETS) return targets.join(', ');
  return `${targets.slice(0, MAX_LISTED_TARGETS).join(', ')} and ${targets.length - MAX_LISTED_TARGETS} more`;
}

export function proxyText({ declaredBy, source, places }: ProxyDocument): string {
  const entries = Object.entries(places);
  const targetsOf = (proxyUrl: string | null): string[] => entries.filter(([, url]) => url === proxyUrl).map(([target]) => target);
  const urls = [...new Set(Object.values(places).filter((url) => url !== null))];
  const direct = targetsOf(null);
  const envSuffix = declaredBy === '--proxy' ? ' env' : ', env';
  const origin = `${declaredBy}${source === 'env' ? envSuffix : ''}`;
  if (urls.length === 0) return `the declared proxy (${origin}) applies to no target; directly: ${listTargets(direct)}`;
  const proxied = urls.map((url) => `${url} (${origin}) for ${listTargets(targetsOf(url))}`);
  return `${proxied.join('; ')}${direct.length === 0 ? '' : `; directly: ${listTargets(direct)}`}`;
}
