import type { Cluster } from './cluster.js';
import { withDirectAddresses } from './dns-names.js';
import { type ProxyUse, proxyUses } from './proxy-for.js';
import { FROM_ENVIRONMENT, PROXY_VARIABLES, resolveProxy } from './proxy-setting.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** The proxy of the environment, which probes use only with `proxy: env`. */
interface IgnoredProxy {
  /** The names of the variables that hold an address. */
  readonly variables: readonly string[];
  /** With `proxy: env`, each target would be reached like this. */
  readonly uses: readonly ProxyUse[];
}

/** Returns undefined if the cluster declares a proxy, or if `proxy: env` would change the way to no target. */
export function ignoredProxyOf(cluster: Cluster, env: Environment): IgnoredProxy | undefined {
  if (cluster.proxy !== undefined) return undefined;
  // The setting refers to no file, so `folder` and `readFile` are never used.
  const resolved = resolveProxy(FROM_ENVIRONMENT, 'option', { env, folder: '.', readFile: () => '' });
  if (!resolved.ok) return undefined;
  const uses = proxyUses(withDirectAddresses({ ...cluster, proxy: resolved.value }));
  if (uses.every(({ proxy }) => proxy === undefined)) return undefined;
  return { variables: PROXY_VARIABLES.filter((name) => !/^no_proxy$/i.test(name) && Boolean(env[name])), uses };
}

/** Returns the ignored variables, if their proxy would serve every node. A node under NO_PROXY must respond without it. */
export function proxyVariablesCoveringNodes(cluster: Cluster, env: Environment): readonly string[] | undefined {
  const { entry: _, ...withoutBalancer } = cluster;
  const ignored = ignoredProxyOf({ ...withoutBalancer, neighbours: [] }, env);
  return ignored?.uses.every(({ proxy }) => proxy !== undefined) ? ignored.variables : undefined;
}
