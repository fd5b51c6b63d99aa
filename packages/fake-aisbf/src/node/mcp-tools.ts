import { unixNow } from './chat/chat-types.js';
import { HttpError } from './http-error.js';
import { type JsonObject, stringOrEmpty } from './json.js';
import { modelsOf } from './member-listings.js';
import type { FakeNode } from './node.js';
import { asJson } from './provider-dump.js';
import { autoselectListing } from './rotation-listings.js';

/** Maps the name of each argument of a tool to its JSON type. */
type Arguments = Readonly<Record<string, string>>;

interface Tool {
  readonly name: string;
  readonly required?: Arguments;
  readonly optional?: Arguments;
  /** True if the tool is offered only on a user's own MCP path, `/mcp/u/NAME`. */
  readonly isForUsers?: true;
  /** Absent for tools that the fake lists but does not implement. */
  readonly call?: (node: FakeNode, args: JsonObject) => JsonObject | Promise<JsonObject>;
}

const CHAT_ARGUMENTS = {
  required: { model: 'string', messages: 'array' },
  optional: { temperature: 'number', max_tokens: 'integer', stream: 'boolean' },
};
const PAGING_ARGUMENTS = { optional: { page: 'integer', limit: 'integer' } };
const idArgument = (kind: string): Arguments => ({ [`${kind}_id`]: 'string' });
const idAndDataArguments = (kind: string): Arguments => ({ ...idArgument(kind), [`${kind}_data`]: 'object' });

/** Like real AISBF, it returns the API keys too. Real AISBF reads the file anew, and the fake returns what it has loaded. */
const providersOf = ({ config }: FakeNode): JsonObject => Object.fromEntries([...config.providers].map(([id, one]) => [id, asJson(one)]));

function rotationsOf({ config }: FakeNode): JsonObject {
  return Object.fromEntries([...config.rotations].map(([id, { model_name, providers }]) => [id, asJson({ model_name, providers })]));
}

function autoselectsOf(node: FakeNode): JsonObject {
  const entries = [...node.config.autoselects].map(([id, { selection_model }]) => {
    return [id, { ...autoselectListing(node, id), selection_model: selection_model ?? 'internal' }] as const;
  });
  return Object.fromEntries(entries);
}

/** Returns no models if the provider's listing fails. In real AISBF, it fails for every provider of the type ollama. */
async function providerModels(node: FakeNode, id: string): Promise<readonly JsonObject[]> {
  try {
    return (await modelsOf(node, id)).map((model) => ({ ...model, id: `${id}/${stringOrEmpty(model['id'])}`, type: 'provider' }));
  } catch (error) {
    node.log(`Error listing models for provider ${id}: ${String(error)}`);
    return [];
  }
}

async function listModels(node: FakeNode): Promise<JsonObject> {
  const { providers, rotations, autoselects } = node.config;
  const routeModel = (type: string, id: string, model_name: string): JsonObject => {
    return { id: `${type}/${id}`, object: 'model', created: unixNow(), owned_by: `aisbf-${type}`, type, [`${type}_id`]: id, model_name };
  };
  return {
    models: [
      ...(await Promise.all([...providers.keys()].map((id) => providerModels(node, id)))).flat(),
      ...[...rotations].map(([id, { model_name }]) => routeModel('rotation', id, model_name)),
      ...[...autoselects].map(([id, { model_name, description }]) => ({ ...routeModel('autoselect', id, model_name), description })),
    ],
  };
}

function namedConfig(kind: 'Provider' | 'Rotation' | 'Autoselect', configsById: JsonObject, args: JsonObject): JsonObject | undefined {
  const key = `${kind.toLowerCase()}_id`;
  const id = stringOrEmpty(args[key]);
  if (id === '') return undefined;
  if (!Object.hasOwn(configsById, id)) throw new HttpError(404, `${kind} '${id}' not found`);
  return { [key]: id, config: configsById[id] };
}

const listRotations = (node: FakeNode): JsonObject => ({ rotations: rotationsOf(node) });
const listAutoselects = (node: FakeNode): JsonObject => ({ autoselect: autoselectsOf(node) });

/** Defines a user's tool that always fails with 401. Real AISBF does not pass the caller's identity to these tools. */
function failingUserTool(name: string, args: Pick<Tool, 'required' | 'optional'> = {}): Tool {
  const call = (): never => {
    throw new HttpError(401, 'User authentication required');
  };
  return { name, ...args, isForUsers: true, call };
}

const ROUTE_KINDS = ['autoselect', 'rotation', 'provider'];

/** The MCP tools of real AISBF, in the order of its listing (docs/internals/aisbf 1.3). */
const TOOLS: readonly Tool[] = [
  { name: 'list_models', call: listModels },
  { name: 'list_rotations', call: listRotations },
  { name: 'list_autoselect', call: listAutoselects },
  { name: 'chat_completion', ...CHAT_ARGUMENTS },
  { name: 'get_wallet_balance' },
  { name: 'get_wallet_transactions', ...PAGING_ARGUMENTS },
  failingUserTool('list_user_models'),
  ...ROUTE_KINDS.toReversed().flatMap((kind) => [
    failingUserTool(`list_user_${kind}s`),
    failingUserTool(`get_user_${kind}`, { required: idArgument(kind) }),
    failingUserTool(`set_user_${kind}`, { required: idAndDataArguments(kind) }),
    failingUserTool(`delete_user_${kind}`, { required: idArgument(kind) }),
  ]),
  { name: 'get_user_wallet_balance', isForUsers: true },
  { name: 'get_user_wallet_transactions', ...PAGING_ARGUMENTS, isForUsers: true },
  failingUserTool('user_chat_completion', CHAT_ARGUMENTS),
  {
    name: 'get_autoselect_config',
    optional: idArgument('autoselect'),
    call: (node, args) => namedConfig('Autoselect', autoselectsOf(node), args) ?? listAutoselects(node),
  },
  {
    name: 'get_rotation_config',
    optional: idArgument('rotation'),
    call: (node, args) => namedConfig('Rotation', rotationsOf(node), args) ?? listRotations(node),
  },
  { name: 'get_autoselect_settings', required: idArgument('autoselect') },
  { name: 'get_rotation_settings', required: idArgument('rotation') },
  {
    name: 'get_providers_config',
    optional: idArgument('provider'),
    call: (node, args) => namedConfig('Provider', providersOf(node), args) ?? { providers: providersOf(node) },
  },
  ...ROUTE_KINDS.map((kind) => ({ name: `set_${kind}_config`, required: idAndDataArguments(kind) })),
  { name: 'get_server_config' },
  { name: 'set_server_config', required: { server_data: 'object' } },
  { name: 'get_tor_status' },
  ...ROUTE_KINDS.map((kind) => ({ name: `delete_${kind}_config`, required: idArgument(kind) })),
];

const toolsFor = (isUser: boolean): readonly Tool[] => TOOLS.filter(({ isForUsers }) => isUser || isForUsers === undefined);

/** Names and arguments match the release, but descriptions do not. */
export function listTools(isUser: boolean): readonly JsonObject[] {
  return toolsFor(isUser).map(({ name, required = {}, optional }) => {
    const properties = Object.entries({ ...required, ...optional }).map(([key, type]) => [key, { type }] as const);
    const inputSchema = { type: 'object', properties: Object.fromEntries(properties), required: Object.keys(required) };
    return { name, description: name.replaceAll('_', ' '), inputSchema };
  });
}

/** @throws HttpError if the tool is unknown, rejects the call, or is not implemented by the fake */
export async function callTool(node: FakeNode, name: string, args: JsonObject, isUser: boolean): Promise<JsonObject> {
  const tool = toolsFor(isUser).find((candidate) => candidate.name === name);
  if (tool === undefined) throw new HttpError(404, `Tool '${name}' not found`);
  if (tool.call === undefined) throw new HttpError(501, `The fake node lists the tool '${name}' but does not run it`);
  return tool.call(node, args);
}
