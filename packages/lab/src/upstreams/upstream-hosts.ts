import type { Endpoint } from '../net/endpoint.js';
import type { LabSpec, SpecNode } from '../spec/spec.js';
import type { Upstreams } from './start-upstreams.js';

/** One fake provider serves the whole staging environment, so that faults of the production providers do not affect staging. */
const STAGING_UPSTREAM = 'staging';

/** Returns the private providers of the lab's users. An identity holds its user's private provider in `own`. */
const userProvidersOf = ({ identities }: LabSpec) => identities.map(({ own }) => own).filter((provider) => provider !== undefined);

/** Returns the name of every fake provider that the lab runs. */
export function upstreamNames(spec: LabSpec): readonly string[] {
  const userProviderIds = userProvidersOf(spec).map(({ id }) => id);
  return [...new Set([...spec.providers.map(({ id }) => id), ...userProviderIds, STAGING_UPSTREAM])];
}

/** Maps each provider's host name to the fake provider that this node should reach under it. */
export function fakeProvidersByHostName(
  node: SpecNode,
  { spec, upstreams }: { readonly spec: LabSpec; readonly upstreams: Upstreams },
): Readonly<Record<string, Endpoint>> {
  const userProviders = userProvidersOf(spec);
  return Object.fromEntries(
    [...spec.providers, ...userProviders].map(({ id, host }) => [
      host,
      upstreams.endpoint(node.environment === 'staging' ? STAGING_UPSTREAM : id),
    ]),
  );
}
