import type { Endpoint } from '../net/endpoint.js';
import type { LabSpec, SpecNode } from '../spec/spec.js';
import type { Upstreams } from './start-upstreams.js';

/** One fake provider serves all of staging, so that faults of the production providers do not affect it. */
const STAGING_UPSTREAM = 'staging';

/** Returns the name of every fake provider that the lab runs. */
export function upstreamNames(spec: LabSpec): readonly string[] {
  const userProviderIds = spec.identities.flatMap((identity) => (identity.own === undefined ? [] : [identity.own.id]));
  return [...new Set([...spec.providers.map(({ id }) => id), ...userProviderIds, STAGING_UPSTREAM])];
}

/** Maps each provider's host name to the fake provider that this node should reach under it. */
export function hostsOf(
  node: SpecNode,
  { spec, upstreams }: { readonly spec: LabSpec; readonly upstreams: Upstreams },
): Readonly<Record<string, Endpoint>> {
  const userProviders = spec.identities.flatMap((identity) => (identity.own === undefined ? [] : [identity.own]));
  return Object.fromEntries(
    [...spec.providers, ...userProviders].map(({ id, host }) => [
      host,
      upstreams.endpoint(node.environment === 'staging' ? STAGING_UPSTREAM : id),
    ]),
  );
}
