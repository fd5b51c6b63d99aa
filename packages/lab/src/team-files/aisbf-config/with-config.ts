import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { mapValues, memoize, sortBy, uniq, uniqBy } from 'es-toolkit';
import { GEMINI_HOST } from '../../components/providers/provider-types.js';
import type { ProviderJson, TeamFiles } from '../../generated-files/node-files.js';
import type { LabConfig, NodeKindName } from '../../model/lab-options.js';
import { chooseById } from '../../support/choose-by-id.js';
import { LabUsageError } from '../../support/errors.js';
import type { LabSpec, SpecProvider, SpecRoute } from '../../topology/spec.js';
import { configNotes } from './config-notes.js';
import { hasDoubledPath } from './endpoint-paths.js';
import { ignoredKeyNotes } from './ignored-keys.js';
import { labCopy, type ProviderAddress } from './lab-copy.js';
import type { WrittenFiles } from './loader-rules.js';
import { quotedSwitchNotes } from './quoted-switches.js';
import { readFolder } from './read-folder.js';
import { modelsOf } from './release-models.js';
import { calledMembers } from './route-members.js';
import { type Store, storesAsWritten, teamSettings } from './team-settings.js';

export function parseEntry(entry: string, base = '.'): { readonly node: string | undefined; readonly folder: string } {
  const match = existsSync(resolve(base, entry)) ? null : /^([^=/\\]+)=(.+)$/s.exec(entry);
  return { node: match?.[1], folder: match?.[2] ?? entry };
}

export function resolveConfig(config: LabConfig, base: string): readonly string[] {
  const entries = [config].flat().map((entry) => parseEntry(entry, base));
  return entries.map(({ node, folder }) => `${node === undefined ? '' : `${node}=`}${resolve(base, folder)}`);
}

export function readFolders(
  config: LabConfig,
  { nodes, release }: LabSpec,
  nodeKind: NodeKindName,
  python?: string,
): { shared: WrittenFiles; byNode: Record<string, WrittenFiles> } {
  const folders = new Map<string | undefined, WrittenFiles>();
  for (const { node, folder } of [config].flat().map((entry) => parseEntry(entry))) {
    if (node !== undefined) chooseById('node', node, nodes);
    if (folders.has(node)) {
      throw new LabUsageError(`Failed to plan the lab: --config names two folders for ${node ?? 'all nodes'}. Please keep one.`);
    }
    folders.set(node, readFolder(folder, { release, nodeKind, python }));
  }
  const withoutFiles = folders.has(undefined) ? [] : nodes.filter(({ id }) => !folders.has(id)).map(({ id }) => id);
  const [shared] = folders.has(undefined) ? [folders.get(undefined)] : folders.values();
  if (shared === undefined || withoutFiles.length > 0) {
    throw new LabUsageError(`Failed to plan the lab: there are no files for ${withoutFiles.join(', ')}. Please add --config DIR.`);
  }
  return { shared, byNode: Object.fromEntries([...folders].flatMap(([node, files]) => (node === undefined ? [] : [[node, files]]))) };
}

/** Providers on one host and port fail together, whatever their paths. An empty endpoint means the default of the type. */
function serverOf({ endpoint, type }: ProviderAddress): string {
  const host = URL.canParse(endpoint) ? new URL(endpoint).host : '';
  return host.replace(/^(localhost|\[::1\])(?=:|$)/, '127.0.0.1') || endpoint || type;
}

/** Returns a function that gives each server a host name in the lab, after its first provider. */
function createHostNamer(): (provider: ProviderAddress) => string {
  const hosts = new Map<string, string>();
  return (provider) => {
    if (provider.type === 'google') return GEMINI_HOST;
    const label = provider.id.toLowerCase().match(/[a-z0-9]{1,40}/)?.[0] ?? 'provider';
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
  const mayFail = ({ type, endpoint, api_key, models }: ProviderJson): boolean =>
    !/^(ollama|kilo|kilocode)$/.test(type) || api_key === undefined || models.length === 0 || hasDoubledPath({ type, endpoint });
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

const specRoutes = (spec: LabSpec, files: TeamFiles): Pick<LabSpec, 'rotations' | 'autoselects'> => ({
  rotations: Object.keys(files.rotations).map((id) => ({ id, members: calledMembers(spec, files, id) })),
  autoselects: Object.entries(files.autoselects).map(([id, autoselect]) => ({
    id,
    selectionModel: autoselect.selection_model,
    choices: autoselect.available_models.map((choice) => choice.model_id),
    fallback: autoselect.fallback,
  })),
});

export interface ConfigOptions {
  /** Released nodes judge the files with their own loader. */
  readonly nodeKind?: NodeKindName | undefined;
  readonly python?: string | undefined;
  /** The stores that the user's cluster file declares. */
  readonly stores?: readonly Store[];
}

/**
 * Replaces the lab's providers, rotations and autoselects by those of the files. Its routes stay, also if no file has them.
 * @throws if a folder or node is unknown, or if AISBF would reject a file
 */
export function withConfig(spec: LabSpec, config: LabConfig, { nodeKind = 'fake', python, stores = [] }: ConfigOptions = {}): LabSpec {
  const written = readFolders(config, spec, nodeKind, python);
  const folders = [written.shared, ...Object.values(written.byNode)];
  const models = modelsOf(spec.release);
  const hostOf = createHostNamer();
  const asWritten = storesAsWritten(
    folders.map((files) => files['aisbf.json']).filter((settings) => settings !== undefined),
    stores,
  );
  const copyOf = memoize((files: WrittenFiles): TeamFiles => {
    const settings = files['aisbf.json'];
    return { ...labCopy(files, models, hostOf), ...(settings && { settings: teamSettings(settings, models, asWritten) }) };
  });
  const shared = copyOf(written.shared);
  const byNode = mapValues(written.byNode, (files) => copyOf(files));
  const notes = uniq(
    folders.flatMap((files) => [
      ...configNotes(files, copyOf(files)),
      ...ignoredKeyNotes(spec, files, copyOf(files)),
      ...quotedSwitchNotes(spec, files),
    ]),
  );
  return {
    ...spec,
    providers: specProviders(shared, byNode),
    ...specRoutes(spec, shared),
    nodeRoutes: Object.entries(byNode).map(([node, files]) => ({ node, providers: specProviders(files, {}), ...specRoutes(spec, files) })),
    responseTtl: shared.settings?.responseCache.ttl ?? spec.responseTtl,
    config: { shared, byNode, notes },
  };
}

/** A node without authentication knows no user, and one without tokens accepts no global token. */
function withCallersOfConfig(spec: LabSpec): LabSpec {
  const settings = spec.config?.shared.settings;
  if (settings?.requiresToken === false) {
    return { ...spec, authentication: false, identities: spec.identities.filter(({ kind }) => kind === 'global') };
  }
  return settings?.lacksTokens === true ? { ...spec, identities: spec.identities.filter(({ kind }) => kind !== 'global') } : spec;
}

const modelName = (kind: string, id: string): string => `${kind}${/^\s/.test(id) ? '/' : ':'}${id}`;

/** Without a cluster file, each rotation and autoselect that has members is a route. If there is none, each provider with a model is. */
export function withRoutesOfConfig(configured: LabSpec): LabSpec {
  const spec = withCallersOfConfig(configured);
  const named = [
    ...spec.rotations.filter(({ members }) => members.length > 0).map(({ id }) => modelName('rotation', id)),
    ...spec.autoselects.filter(({ choices }) => choices.length > 0).map(({ id }) => modelName('autoselect', id)),
  ];
  const providers = Object.entries(spec.config?.shared.providers ?? {});
  const direct = providers.flatMap(([id, { models }]) => models.slice(0, 1).map(({ name }) => `${id}/${name}`));
  const identities = spec.identities.filter(({ kind, role }) => kind === 'global' || role === 'admin').map(({ id }) => id);
  const routes = (named.length > 0 ? named : direct).map((model, index): SpecRoute => {
    const plain = model.replace(/[:/]/, '-');
    const id = /^\S(.*\S)?$/.test(plain) ? plain : `route-${index + 1}`;
    return { id, name: id, model, identities };
  });
  return { ...spec, routes: uniqBy(routes, ({ id }) => id), maxResponseTtl: Math.max(spec.maxResponseTtl, spec.responseTtl) };
}
