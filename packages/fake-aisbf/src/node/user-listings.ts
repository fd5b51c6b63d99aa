import type { Session } from './auth.js';
import { unixNow } from './chat/chat-types.js';
import { modelsOfMember } from './chat/member-values.js';
import { HttpError, messageOf } from './http-error.js';
import type { JsonObject } from './json.js';
import type { FakeNode } from './node.js';
import { asJson, dumpProvider } from './provider-dump.js';
import { buildProvider } from './provider-handler.js';
import { autoselectListing } from './rotation-listings.js';

// One bug of real AISBF is imitated: it misreads users' own providers, so their type is "unknown" and their models are never listed.

export class NotAuthenticated extends Error {
  override readonly name = 'NotAuthenticated';
}

function requireUserId(session: Session): number {
  if (session.userId === null) throw new NotAuthenticated('Authentication required. Use a valid API token.');
  return session.userId;
}

const commonModelFields = (kind: 'rotation' | 'autoselect', id: string): JsonObject => ({
  id: `${kind}/${id}`,
  object: 'model',
  created: unixNow(),
  owned_by: `aisbf-${kind}`,
  type: kind,
  [`${kind}_id`]: id,
});

async function adminModels(node: FakeNode, userId: number): Promise<readonly JsonObject[]> {
  const { rotations, autoselects } = node.config;
  return [
    ...[...rotations].map(([id, { model_name }]) => ({ ...commonModelFields('rotation', id), model_name, source: 'global' })),
    ...[...autoselects].map(([id, { model_name, description }]) => ({
      ...commonModelFields('autoselect', id),
      model_name,
      description,
      source: 'global',
    })),
    ...[...(await node.users.rotations(userId)).keys()].map((id) => ({ ...commonModelFields('rotation', id), source: 'user_config' })),
    ...[...(await node.users.autoselects(userId)).keys()].map((id) => ({ ...commonModelFields('autoselect', id), source: 'user_config' })),
  ];
}

async function nonAdminModels(node: FakeNode, userId: number): Promise<readonly JsonObject[]> {
  const rotations = [...(await node.users.rotations(userId))].map(([id, config]) => ({
    ...commonModelFields('rotation', id),
    model_name: config.model_name || id,
    capabilities: asJson(config['capabilities'] ?? []),
    source: 'user_config',
  }));
  const autoselects = [...(await node.users.autoselects(userId))].map(([id, config]) => ({
    ...commonModelFields('autoselect', id),
    model_name: config.model_name || id,
    description: config.description,
    capabilities: asJson(config['capabilities'] ?? []),
    source: 'user_config',
  }));
  return [...rotations, ...autoselects];
}

export async function userModels(
  node: FakeNode,
  session: Session,
): Promise<{ readonly object: 'list'; readonly data: readonly JsonObject[] }> {
  const userId = requireUserId(session);
  // A real node loads and caches the user's providers here too, although it does not list them.
  await node.users.providers(userId);
  return { object: 'list', data: await (session.isAdmin ? adminModels(node, userId) : nonAdminModels(node, userId)) };
}

/** Only admins are told whether an entry is global or their own. */
const ownSourceField = (session: Session): JsonObject => (session.isAdmin ? { source: 'user_config' } : {});

export async function userProviders(node: FakeNode, session: Session): Promise<JsonObject> {
  const userId = requireUserId(session);
  const global = session.isAdmin ? [...node.config.providers] : [];
  const personal = [...(await node.users.providers(userId)).keys()];
  return {
    providers: Object.fromEntries([
      ...global.map(([id, config]) => {
        const { name, type, endpoint, models } = config;
        return [
          id,
          { name, type, endpoint, models_count: models?.length ?? 0, config: dumpProvider(node, config), source: 'global' },
        ] as const;
      }),
      ...personal.map(
        (id) => [id, { name: id, type: 'unknown', endpoint: null, models_count: 0, config: {}, ...ownSourceField(session) }] as const,
      ),
    ]),
  };
}

export async function userRotations(node: FakeNode, session: Session): Promise<JsonObject> {
  const userId = requireUserId(session);
  const global = session.isAdmin ? [...node.config.rotations] : [];
  const personal = [...(await node.users.rotations(userId))];
  return {
    rotations: Object.fromEntries([
      ...global.map(
        ([id, config]) => [id, { model_name: config.model_name, providers: asJson(config.providers), source: 'global' }] as const,
      ),
      ...personal.map(([id, config]) => {
        const providers = asJson(config.providers);
        return [id, { model_name: config.model_name || id, providers, ...ownSourceField(session) }] as const;
      }),
    ]),
  };
}

export async function userAutoselects(node: FakeNode, session: Session): Promise<JsonObject> {
  const userId = requireUserId(session);
  const global = session.isAdmin ? [...node.config.autoselects.keys()] : [];
  const personal = [...(await node.users.autoselects(userId))];
  return {
    autoselects: Object.fromEntries([
      ...global.map((id) => {
        const { id: _, ...entry } = autoselectListing(node, id);
        return [id, { ...entry, source: 'global' }] as const;
      }),
      ...personal.map(([id, config]) => {
        const { model_name, description, fallback } = config;
        const models = asJson(config.available_models);
        return [id, { model_name: model_name || id, description, fallback, available_models: models, ...ownSourceField(session) }] as const;
      }),
    ]),
  };
}

async function rotationModels(node: FakeNode, userId: number): Promise<readonly JsonObject[]> {
  return [...(await node.users.rotations(userId))].flatMap(([id, rotation]) =>
    rotation.providers.flatMap(({ provider_id, models }) =>
      modelsOfMember(models).map(({ name, weight }) => ({
        id: `rotation/${id}/${name}`,
        name: id,
        object: 'model',
        created: unixNow(),
        owned_by: provider_id,
        rotation_id: id,
        actual_model: name,
        provider_id,
        weight: weight ?? 1,
        type: 'user_rotation',
      })),
    ),
  );
}

async function autoselectModels(node: FakeNode, userId: number): Promise<readonly JsonObject[]> {
  return [...(await node.users.autoselects(userId))].flatMap(([id, autoselect]) =>
    autoselect.available_models.map(({ model_id, description }) => ({
      id: `user-autoselect/${id}/${model_id}`,
      name: id,
      object: 'model',
      created: unixNow(),
      owned_by: 'user-autoselect',
      autoselect_id: id,
      description,
      type: 'user_autoselect',
    })),
  );
}

/** An unknown type is rejected before any configuration is read. */
export async function userConfigModels(node: FakeNode, session: Session, configType: string): Promise<JsonObject> {
  const userId = requireUserId(session);
  if (configType === 'providers') {
    // The result is unused, but the call fills the cache as on a real node.
    await node.users.providers(userId);
    return { data: [] };
  }
  if (configType === 'rotations') return { data: await rotationModels(node, userId) };
  if (configType === 'autoselects') return { data: await autoselectModels(node, userId) };
  throw new HttpError(400, "Invalid config type. Use 'providers', 'rotations', or 'autoselects'");
}

/**
 * Returns the health of the global providers and of the user's providers.
 * Real AISBF looks every id up in the user's configuration, so the global providers are reported as errors.
 */
export async function userProvidersHealth(node: FakeNode, session: Session): Promise<JsonObject> {
  const userId = requireUserId(session);
  const health: Record<string, JsonObject> = {};
  for (const id of [...node.config.providers.keys(), ...(await node.users.providers(userId)).keys()]) {
    try {
      const provider = await buildProvider(node, id, userId);
      health[id] = { status: provider.state.health() };
    } catch (error) {
      health[id] = { status: 'error', detail: messageOf(error) };
    }
  }
  return health;
}
