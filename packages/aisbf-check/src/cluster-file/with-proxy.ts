import type { Cluster, ProxySetting } from './cluster.js';
import { withDirectAddresses } from './dns-names.js';
import { resolveProxy } from './proxy-setting.js';

export class ProxyOptionError extends Error {
  override readonly name = 'ProxyOptionError';
  /** The exit code for wrong usage. */
  readonly exitCode = 64;
}

/** The value of `--proxy` that disables the proxy of the cluster file. */
export const NO_PROXY_AT_ALL = 'none';

/**
 * Applies `--proxy` to a cluster. The option overrides the cluster file.
 * @param option `env`, `none`, or a URL with `${NAME}` for its password; undefined keeps the setting of the file
 * @throws {ProxyOptionError}
 */
export function withProxy(cluster: Cluster, option: string | undefined, env: Readonly<Record<string, string | undefined>>): Cluster {
  if (option === undefined) return cluster;
  if (option === NO_PROXY_AT_ALL) {
    const { proxy: _, ...withoutProxy } = cluster;
    return withoutProxy;
  }
  return withDirectAddresses({ ...cluster, proxy: saidProxy(option, env) });
}

/** Parses a value of `--proxy` other than `none`. @throws {ProxyOptionError} */
export function saidProxy(option: string, env: Readonly<Record<string, string | undefined>>): ProxySetting {
  // A proxy setting can refer to variables but not to files, so `folder` and `readFile` are never used.
  const sources = { env, folder: '.', readFile: () => '' };
  const resolved = resolveProxy(option, 'option', sources);
  if (resolved.ok) return resolved.value;
  throw new ProxyOptionError(
    `Failed to read --proxy: ${resolved.problems.join('; ')}. Please give env, none or http://HOST:PORT, a password as \${NAME}.`,
  );
}
