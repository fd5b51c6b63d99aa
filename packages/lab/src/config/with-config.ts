import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { mapValues, sortBy, uniq, uniqBy } from 'es-toolkit';
import { chooseById } from '../choose-by-id.js';
import { LabUsageError } from '../errors.js';
import type { ProviderJson, TeamFiles } from '../files/node-files.js';
import type { LabConfig } from '../lab-options.js';
import type { LabSpec, SpecProvider, SpecRoute } from '../spec/spec.js';
import { configNotes } from './config-notes.js';
import type { WrittenFiles, WrittenProvider } from './file-schemas.js';
import { labCopy } from './lab-copy.js';
import { readFolder } from './read-folder.js';
import { rotationMembers } from './route-members.js';

function parseEntry(entry: string, base = '.'): { readonly node: string | undefined; readonly folder: string } {
  const match = existsSync(resolve(base, entry)) ? null : /^([^=/\\]+)=(.+)$/s.exec(entry);
  return { node: match?.[1], folder: match?.[2] ?? entry };
}

export function resolveConfig(config: LabConfig, base: string): readonly string[] {
  const entries = [config].flat().map((entry) => parseEntry(entry, base));
  return entries.map(({ node, folder }) => `${node === undefined ? '' : `${node}=`}${resolve(base, folder)}`);
}

function readFolders(config: LabConfig, { nodes }: LabSpec): { shared: WrittenFiles; byNode: Record<string, WrittenFiles> } {
  const folders = new Map<string | undefined, WrittenFiles>();
  for (const { node, folder } of [config].flat().map((entry) => parseEntry(entry))) {
    if (node !== undefined) chooseById('node', node, nodes);
    if (folders.has(node)) {
      throw new LabUsageError(`Failed to plan the lab: --config names two folders for ${node ?? 'all nodes'}. Please keep one.`);
    }
    folders.set(node, readFolder(folder));
  }
  const withoutFiles = folders.has(undefined) ? [] : nodes.filter(({ id }) => !folders.has(id)).map(({ id }) => id);
  const [shared] = folders.has(undefined) ? [folders.get(undefined)] : folders.values();
  if (shared === undefined || withoutFiles.length > 0) {
    throw new LabUsageError(`Failed to plan the lab: there are no files for ${withoutFiles.join(', ')}. Please add --config DIR.`);
  }
  return { shared, byNode: Object.fromEntries([...folders].flatMap(([node, files]) => (node === undefined ? [] : [[node, files]]))) };
}

/** Providers on one host and port fail together, whatever their paths. An empty endpoint means the default of the type. */
function serverOf({ endpoint, type }: WrittenProvider): string {
  const host = URL.canParse(endpoint) ? new URL(endpoint).host : '';
  return host.replace(/^(localhost|\[::1\])(?=:|$)/, '127.0.0.1') || endpoint || type;
}

/** Returns a function that gives each server a host name in the lab, after its first provider. */
function createHostNamer(): (provider: WrittenProvider, id: string) => string {
  const hosts = new Map<string, string>();
  return (provider, id) => {
    const label = id.toLowerCase().match(/[a-z0-9]{1,40}/)?.[0] ?? 'provider';
    const host = hosts.get(serverOf(provider)) ?? `${label}.p${hosts.size + 1}.internal`;
    hosts.set(serverOf(provider), host);
    return host;
  };
}

function specProvider(id: string, { type, endpoint, models }: ProviderJson): SpecProvider {
  const [model = 'chat-model', ...otherModels] = models.map(({ name }) => name);
  return { id, type: type === 'ollama' ? 'ollama' : 'kilo', host: new URL(endpoint).host, endpoint, model, otherModels };
}

function specProviders(shared: TeamFiles, byNode: Readonly<Record<string, TeamFiles>>): readonly SpecProvider[] {
  // Faults prove themselves with a chat to the first provider, so it should be one that works.
  const mayFail = ({ type, api_key, models }: ProviderJson): boolean =>
    !/^(ollama|kilo|kilocode)$/.test(type) || api_key === undefined || models.length === 0;
  const sorted = sortBy(Object.entries(shared.providers), [([, provider]) => Number(mayFail(provider))]);
  const providers = sorted.map(([id, provider]) => specProvider(id, provider));
  for (const [node, files] of Object.entries(byNode)) {
    for (const provider of Object.entries(files.providers).map(([id, json]) => specProvider(id, json))) {
      const namesake = providers.find(({ id }) => id === provider.id);
      if (namesake === undefined) providers.push(provider);
      else if (namesake.host !== provider.host) providers.push({ ...provider, id: `${provider.id}@${node}` });
    }
  }
  return providers;
}

const specRoutes = (files: TeamFiles): Pick<LabSpec, 'rotations' | 'autoselects'> => ({
  rotations: Object.keys(files.rotations).map((id) => ({ id, members: rotationMembers(files, id) })),
  autoselects: Object.entries(files.autoselects).map(([id, autoselect]) => ({
    id,
    selectionModel: autoselect.selection_model,
    choices: autoselect.available_models.map((choice) => choice.model_id),
    fallback: autoselect.fallback,
  })),
});

/**
 * Replaces the lab's providers, rotations and autoselects by those of the files. Its routes stay, also if no file has them.
 * @throws if a folder or node is unknown, or if AISBF would reject a file
 */
export function withConfig(spec: LabSpec, config: LabConfig): LabSpec {
  const written = readFolders(config, spec);
  const hostOf = createHostNamer();
  const shared = labCopy(written.shared, hostOf);
  const byNode = mapValues(written.byNode, (files) => labCopy(files, hostOf));
  const notes = uniq([written.shared, ...Object.values(written.byNode)].flatMap((files) => configNotes(files)));
  return {
    ...spec,
    providers: specProviders(shared, byNode),
    ...specRoutes(shared),
    nodeRoutes: Object.entries(byNode).map(([node, files]) => ({ node, providers: specProviders(files, {}), ...specRoutes(files) })),
    responseTtl: shared.settings?.responseCache.ttl ?? spec.responseTtl,
    config: { shared, byNode, notes },
  };
}

/** Without a cluster file, each rotation and autoselect that has members is a route. If there is none, each provider with a model is. */
export function withRoutesOfConfig(spec: LabSpec): LabSpec {
  const named = [
    ...spec.rotations.filter(({ members }) => members.length > 0).map(({ id }) => `rotation:${id}`),
    ...spec.autoselects.filter(({ choices }) => choices.length > 0).map(({ id }) => `autoselect:${id}`),
  ];
  const providers = Object.entries(spec.config?.shared.providers ?? {});
  const direct = providers.flatMap(([id, { models }]) => models.slice(0, 1).map(({ name }) => `${id}/${name}`));
  const identities = spec.identities.filter(({ kind, role }) => kind === 'global' || role === 'admin').map(({ id }) => id);
  const routes = (named.length > 0 ? named : direct).map((model, index): SpecRoute => {
    const plain = model.replace(/[:/]/, '-');
    const id = /^[a-z0-9][\w.-]{0,60}$/i.test(plain) ? plain : `route-${index + 1}`;
    return { id, name: id, model, identities };
  });
  return { ...spec, routes: uniqBy(routes, ({ id }) => id), maxResponseTtl: Math.max(spec.maxResponseTtl, spec.responseTtl) };
}
