import { isMap } from '../model/json-value.js';
import { omitUndefined } from '../model/omit-undefined.js';

const asList = (value: unknown): readonly unknown[] | undefined => (Array.isArray(value) ? value : undefined);

export const DEFAULT_NAME = 'aisbf';

function uniqueId(wanted: string, taken: ReadonlySet<string>): string {
  for (let nth = 1; ; nth += 1) {
    const id = nth === 1 ? wanted : `${wanted}-${nth}`;
    if (!taken.has(id)) return id;
  }
}

const idsOf = (list: readonly unknown[]): Set<string> =>
  new Set(list.flatMap((item) => (isMap(item) && typeof item['id'] === 'string' ? [item['id']] : [])));

function expandNodes(list: readonly unknown[]): readonly unknown[] {
  const taken = idsOf(list);
  return list.map((node, index) => {
    const isUnnamedDns = isMap(node) && 'dns' in node && !('id' in node);
    if (typeof node !== 'string' && !isUnnamedDns) return node;
    // The nodes of a sole DNS name get the ids that a list of addresses would get.
    const id = isUnnamedDns && list.length === 1 ? 'node' : uniqueId(`node-${index + 1}`, taken);
    taken.add(id);
    return isUnnamedDns ? { id, ...node } : { id, url: node };
  });
}

/** @param idPrefix keeps the id apart from that of a user of the same name under `identities` */
function expandIdentity(identity: unknown, idPrefix = ''): unknown {
  if (!isMap(identity) || identity['username'] === undefined) return identity;
  // `String` keeps the id valid if the username is a number, so that the schema reports that mistake only once.
  return { id: idPrefix + String(identity['username']), kind: 'user', ...identity };
}

const withExpandedIdentity = (owner: unknown, idPrefix?: string): unknown =>
  isMap(owner) && 'identity' in owner ? { ...owner, identity: expandIdentity(owner['identity'], idPrefix) } : owner;

const expandNeighbour = (neighbour: unknown): unknown =>
  isMap(neighbour) && 'probe' in neighbour
    ? { ...neighbour, probe: withExpandedIdentity(neighbour['probe'], `${String(neighbour['name'])}-`) }
    : neighbour;

/** A cluster without authentication needs no token, but its routes still need an identity. */
function withAnonymousIdentity(identities: readonly unknown[]): readonly unknown[] {
  const hasApiIdentity = identities.some((identity) => !isMap(identity) || identity['kind'] !== 'dashboard');
  return hasApiIdentity ? identities : [...identities, { id: uniqueId('anonymous', idsOf(identities)), kind: 'global' }];
}

/** Derives the id of a route from its model: `autoselect:chat-default` gives `chat-default`, and `alpha/chat-model` gives `alpha-chat-model`. */
const routeIdOf = (model: string): string =>
  model.replace(/^(rotations?|autoselect(ions)?|user-(provider|rotation|autoselect))[:/]/, '').replace(/[:/]/g, '-');

interface Caller {
  readonly id: string;
  readonly isGlobal: boolean;
}

function expandRoutes(list: readonly unknown[], callers: readonly Caller[]): readonly unknown[] {
  const taken = idsOf(list);
  const everyone = callers.map(({ id }) => id);
  const users = callers.filter(({ isGlobal }) => !isGlobal).map(({ id }) => id);
  const callersOf = (model: unknown): readonly string[] => {
    // A model such as `user-rotation:fast` belongs to one user, and global tokens cannot call it.
    const belongsToUser = typeof model === 'string' && model.startsWith('user-');
    if (!belongsToUser) return everyone;
    // If the file lists no user, the route gets all identities. The run can then report that a user identity is missing.
    if (users.length === 0) return everyone;
    // If the file lists several users, the owner is unknown. The empty list fails validation, and the error asks for `identities`.
    return users.length > 1 ? [] : users;
  };
  return list.map((route) => {
    if (typeof route === 'string') {
      const id = uniqueId(routeIdOf(route), taken);
      taken.add(id);
      return { id, model: route, identities: callersOf(route) };
    }
    return isMap(route) && route['identities'] === undefined ? { ...route, identities: callersOf(route['model']) } : route;
  });
}

const callersAmong = (identities: readonly unknown[]): readonly Caller[] =>
  identities.flatMap((identity) => {
    if (!isMap(identity) || typeof identity['id'] !== 'string') return [];
    if (identity['kind'] === 'dashboard' || identity['harness'] === true) return [];
    return [{ id: identity['id'], isGlobal: identity['kind'] === 'global' }];
  });

export function withLongWebhook(file: unknown): unknown {
  if (!isMap(file) || !isMap(file['notify'])) return file;
  const { webhook } = file['notify'];
  const isShort = typeof webhook === 'string' || (isMap(webhook) && 'file' in webhook);
  return isShort ? { ...file, notify: { ...file['notify'], webhook: { url: webhook } } } : file;
}

/**
 * Expands the short forms of a cluster file before it is validated: nodes as plain URLs, users without id and kind, routes as plain models,
 * and a missing name. Everything else stays unchanged, including mistakes.
 */
export function expandShortForms(written: unknown): unknown {
  const value = withLongWebhook(written);
  if (!isMap(value)) return value;
  const nodes = asList(value['nodes']);
  const isAuthDisabled = value['authentication'] === false;
  const listedIdentities = asList(value['identities'] ?? (isAuthDisabled ? [] : undefined));
  const identities = isAuthDisabled && listedIdentities !== undefined ? withAnonymousIdentity(listedIdentities) : listedIdentities;
  const routes = asList(value['routes']);
  const expandedIdentities = identities?.map((identity) => expandIdentity(identity));
  return {
    name: DEFAULT_NAME,
    ...value,
    ...(nodes === undefined ? {} : { nodes: expandNodes(nodes) }),
    ...omitUndefined({
      identities: expandedIdentities,
      neighbours: asList(value['neighbours'])?.map(expandNeighbour),
      rateLimit: withExpandedIdentity(value['rateLimit']),
    }),
    ...(routes === undefined ? {} : { routes: expandRoutes(routes, callersAmong(expandedIdentities ?? [])) }),
  };
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
  readonly items?: unknown;
  readonly oneOf?: readonly JsonSchema[];
}

const withOptionalKeys = (schema: JsonSchema, keys: readonly string[]): JsonSchema => ({
  ...schema,
  ...(schema.required === undefined ? {} : { required: schema.required.filter((key) => !keys.includes(key)) }),
});

const withUrlOrDns = (node: JsonSchema): JsonSchema => ({
  ...withOptionalKeys(node, ['id']),
  oneOf: [{ required: ['id', 'url'] }, { required: ['dns'] }],
});

function withProperty(schema: JsonSchema, name: string, change: (property: JsonSchema) => JsonSchema): JsonSchema {
  const property = schema.properties?.[name];
  return isMap(property) ? { ...schema, properties: { ...schema.properties, [name]: change(property) } } : schema;
}

const withShortIdentity = (owner: JsonSchema): JsonSchema =>
  withProperty(owner, 'identity', (identity) => withOptionalKeys(identity, ['id', 'kind']));

/** Extends the JSON Schema of the long form so that editors accept the short forms too. */
export function withShortForms(schema: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const { properties = {}, required = [] }: JsonSchema = schema;
  const widenItems = (name: string, widen: (long: JsonSchema) => unknown): Readonly<Record<string, unknown>> => {
    const property = properties[name];
    const items = isMap(property) ? property['items'] : undefined;
    return isMap(property) && isMap(items) ? { [name]: { ...property, items: widen(items) } } : {};
  };
  const { rateLimit } = properties;
  const orPlainString = (long: JsonSchema, description: string): unknown => ({ anyOf: [{ type: 'string', description }, long] });
  return {
    ...schema,
    properties: {
      ...properties,
      ...widenItems('nodes', (long) =>
        orPlainString(withUrlOrDns(long), 'An address. The node is named node-1, node-2 ... by its position.'),
      ),
      ...widenItems('identities', (long) => withOptionalKeys(long, ['id', 'kind'])),
      ...widenItems('neighbours', (long) => withProperty(long, 'probe', withShortIdentity)),
      ...(isMap(rateLimit) && { rateLimit: withShortIdentity(rateLimit) }),
      ...widenItems('routes', (long) =>
        orPlainString(withOptionalKeys(long, ['identities']), 'A model. The route is named after it, and tested with every identity.'),
      ),
    },
    required: required.filter((key) => key !== 'name'),
  };
}
