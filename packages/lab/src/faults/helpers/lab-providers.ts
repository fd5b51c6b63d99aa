/** Chooses the providers that faults break, and that their proofs call. */
import { maxBy, sortBy } from 'es-toolkit';
import { fallsBackToLogin, hasRejectedKey, KILO_TYPES, PROVIDER_TYPES, TYPES_WITH_NAME_ERROR } from 'fake-aisbf/releases';
import { hasDoubledPath } from '../../team-files/aisbf-config/endpoint-paths.js';
import { addressesIn, isUsableAddress } from '../../team-files/aisbf-config/lab-copy.js';
import { hasQuirk } from '../../topology/has-quirk.js';
import type { LabSpec, SpecProvider } from '../../topology/spec.js';
import { parseRoute } from './parse-route.js';
import { plannedSetup } from './planned-setup.js';

export const hostOfProvider = ({ providers }: LabSpec, id: string): string | undefined => providers.find((one) => one.id === id)?.host;

/** Returns why a node cannot serve a chat over a provider even without a fault, or undefined if it can. */
export function whyProviderFails(labSpec: LabSpec, nodeId: string, id: string): string | undefined {
  const { providers, origin } = plannedSetup(labSpec, nodeId);
  const provider = providers[id];
  if (provider === undefined) return `${nodeId} has no provider ${id}`;
  if (id.includes('/')) return `no chat can name ${id}, because its id has a slash`;
  if (origin === undefined) return undefined;
  const { type, endpoint } = provider;
  if (new URL(endpoint).host !== hostOfProvider(labSpec, id)) return `${nodeId} has its own endpoint for ${id}`;
  if (!PROVIDER_TYPES.includes(type) || (hasQuirk(labSpec, 'openai-type-fails') && TYPES_WITH_NAME_ERROR.includes(type))) {
    return `AISBF ${labSpec.release} fails every chat over ${id}, because its type is ${type}`;
  }
  if (hasRejectedKey(provider) || (provider.api_key_required && fallsBackToLogin(provider))) return `${id} has no usable key`;
  const written = addressesIn({ 'providers.json': origin.written.providers }).find((address) => address.id === id);
  return hasDoubledPath(provider) || (written !== undefined && !isUsableAddress(written)) ? `the endpoint of ${id} is wrong` : undefined;
}

export const providerWorks = (labSpec: LabSpec, nodeId: string, id: string): boolean => whyProviderFails(labSpec, nodeId, id) === undefined;

/** Returns the provider that a chat over this model reaches first. */
function firstProviderOf({ rotations, autoselects }: LabSpec, model: string): string | undefined {
  const route = parseRoute(model);
  if (route.kind === 'provider') return route.id;
  const rotationId = route.kind === 'autoselect' ? autoselects.find(({ id }) => id === route.id)?.choices[0] : route.id;
  return maxBy(rotations.find(({ id }) => id === rotationId)?.members ?? [], ({ weight }) => weight)?.provider;
}

/** Lists the providers, those that work on most nodes first. A team's files may hold unused providers, which come after the used ones. */
export function rankedProviders(labSpec: LabSpec): readonly SpecProvider[] {
  const { config, nodes, providers, rotations, routes } = labSpec;
  const models = routes.length > 0 ? routes.map(({ model }) => model) : rotations.map(({ id }) => `rotation/${id}`);
  const used = config === undefined ? [] : models.map((model) => firstProviderOf(labSpec, model));
  const countFailingNodes = ({ id }: SpecProvider): number => nodes.filter((node) => !providerWorks(labSpec, node.id, id)).length;
  const ranks = providers.map((provider) => ({
    provider,
    failing: countFailingNodes(provider),
    unused: Number(!used.includes(provider.id)),
  }));
  return sortBy(ranks, ['failing', 'unused']).map(({ provider }) => provider);
}

/** Returns a provider from which every node delivers whole streams. Releases break the streams of most types. */
export function streamingProvider(labSpec: LabSpec): SpecProvider | undefined {
  const streamsOn = (nodeId: string, { id, type }: SpecProvider): boolean => {
    const isKilo = KILO_TYPES.includes(plannedSetup(labSpec, nodeId).providers[id]?.type ?? '');
    return providerWorks(labSpec, nodeId, id) && type !== 'ollama' && (isKilo || !hasQuirk(labSpec, 'sdk-streams-cut'));
  };
  return labSpec.providers.find((provider) => labSpec.nodes.every(({ id }) => streamsOn(id, provider)));
}
