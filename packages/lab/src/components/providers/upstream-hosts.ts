import { parseScript, type ScriptRule } from 'fake-aisbf/upstreams';
import type { LabSpec, SpecNode } from '../../topology/spec.js';
import type { Endpoint } from '../net/endpoint.js';
import type { Upstreams } from './start-upstreams.js';

/** One fake provider serves the whole staging environment, so that faults of the production providers do not affect staging. */
const STAGING_UPSTREAM = 'staging';

const userProvidersOf = ({ identities }: LabSpec) => identities.map(({ own }) => own).filter((provider) => provider !== undefined);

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
      upstreams.endpoint(node.environment === 'staging' ? STAGING_UPSTREAM : upstreamNameOf(spec, id)),
    ]),
  );
}

/** Providers with the same host share the fake provider of the first. */
export function upstreamNameOf({ providers }: LabSpec, id: string): string {
  const host = providers.find((provider) => provider.id === id)?.host;
  return providers.find((provider) => provider.host === host)?.id ?? id;
}

/** A spec may name a provider that the files lack. That fails the spec, not the start of the lab. */
export const withKnownProviders = (rules: readonly ScriptRule[], spec: LabSpec): readonly ScriptRule[] =>
  rules.filter(({ when }) => when?.provider === undefined || upstreamNames(spec).includes(when.provider));

/** Makes each rule name the fake provider that serves its provider. */
export function forSharedEndpoints(rules: readonly ScriptRule[], spec: LabSpec): readonly ScriptRule[] {
  return parseScript(rules, upstreamNames(spec)).map((rule) =>
    rule.when?.provider === undefined ? rule : { ...rule, when: { ...rule.when, provider: upstreamNameOf(spec, rule.when.provider) } },
  );
}

/** Lets callers name a shared fake provider by any of its ids. */
export function withSharedEndpoints(upstreams: Upstreams, spec: LabSpec): Upstreams {
  const shared = (id: string): string => upstreamNameOf(spec, id);
  return {
    ...upstreams,
    endpoint: (id) => upstreams.endpoint(shared(id)),
    behave: (id, behaviour) => upstreams.behave(shared(id), behaviour),
    script: async (rules) => upstreams.script(forSharedEndpoints(rules, spec)),
    select: (id, modelId) => upstreams.select(shared(id), modelId),
    count: (id) => upstreams.count(shared(id)),
    requests: (id) => upstreams.requests(shared(id)),
  };
}
