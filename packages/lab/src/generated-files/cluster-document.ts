import type { Endpoint } from '../components/net/endpoint.js';
import type { Undeclared } from '../model/lab-options.js';
import { omitUndefined } from '../support/omit-undefined.js';
import type { LabSpec, SpecIdentity } from '../topology/spec.js';
import { DASHBOARD_ACCOUNT } from './build-setup.js';
import { type LabSecrets, READ_ONLY_MYSQL_ACCOUNT, tokenOf, WRITING_MYSQL_ACCOUNT } from './secrets.js';
import { yamlText } from './yaml-text.js';

/** A lab's cluster file as data. Only faults that change credentials or add a feature (TLS, a rate limit) edit it. */
export interface ClusterDocument {
  readonly name: string;
  readonly environment: string;
  readonly contract: string;
  readonly release?: string;
  readonly authentication?: false;
  readonly isLab?: true;
  /** The load balancer. */
  readonly entry: {
    readonly url: string;
    readonly upstreamHeader?: string;
    readonly maxBodyBytes?: number;
    readonly host?: string;
    readonly tls?: { readonly ca: string };
  };
  readonly nodes: readonly {
    readonly id: string;
    readonly url: string;
    readonly mysqlHost: string;
    readonly upstream?: string;
    readonly standby?: boolean;
    readonly workers?: number;
    readonly tls?: { readonly ca: string };
  }[];
  readonly identities: readonly (ClusterIdentity | ClusterAccount)[];
  readonly mysql: { readonly url: string; readonly writeUrl: string; readonly nodesAccount: string };
  readonly redis: {
    readonly url: string;
    readonly cachePrefix: string;
    readonly responsePrefix: string;
    readonly maxTtlSeconds: number;
    readonly responseCache?: boolean;
  };
  /** Other environments that share the cluster's Redis. `probe` says how to send a chat request to such an environment. */
  readonly neighbours: readonly {
    readonly name: string;
    readonly cachePrefix: string;
    readonly responsePrefix: string;
    readonly probe: { readonly url: string; readonly identity: ClusterIdentity; readonly model: string };
  }[];
  readonly rateLimit?: {
    readonly requests: number;
    readonly windowSeconds: number;
    /** Whether each node counts requests separately, or the cluster counts them together. */
    readonly counted: 'node' | 'cluster';
    readonly identity: Omit<ClusterIdentity, 'token'> & { readonly token: { readonly file: string } };
  };
  readonly routes: readonly {
    readonly id: string;
    readonly model: string;
    readonly identities: readonly string[];
    readonly forceStream?: boolean;
    /** A `maxLatencyMs` of `Infinity` is omitted from the file. */
    readonly expect: { readonly status: number; readonly maxLatencyMs: number; readonly maxTokens?: number };
  }[];
  /** How soon a change in the database must reach every node, and whether that may be tested in production. */
  readonly convergence: { readonly withinSeconds: number; readonly inProduction: boolean };
  readonly limits?: { readonly inAll: number };
  /** The side effects that checks may have: `spends` (provider tokens) and `mutates` (stored data). */
  readonly allow: readonly string[];
  readonly recordedSpecs?: true;
  readonly specs?: LabSpec['specs'];
}

/** An API token, which is either global or belongs to a user. */
export interface ClusterIdentity {
  readonly id: string;
  readonly kind: 'global' | 'user';
  readonly username?: string;
  /** The interfaces for which the token is valid. */
  readonly scope?: 'api' | 'mcp' | 'both';
  readonly role?: 'user' | 'admin';
  /** Marks the dedicated test user, whose rows aisbf-check may write. */
  readonly harness?: boolean;
  readonly token: string;
}

/** An account of the dashboard. */
export interface ClusterAccount {
  readonly id: string;
  readonly kind: 'dashboard';
  readonly username: string;
  readonly password: string;
}

/** The addresses of a running lab, as its clients see them. */
export interface LabAddresses {
  /** The balancer's URL. */
  readonly entry: string;
  /** The response header in which the balancer names the node that responded. */
  readonly upstreamHeader?: string;
  /** The URL of each node by its id, including the staging node. */
  readonly nodes: Readonly<Record<string, string>>;
  readonly mysql: Endpoint;
  readonly redis: Endpoint;
}

const ROUTE_EXPECTATIONS = { status: 200, maxTokens: 2000 } as const;

/** The lab's providers accept streams, so its direct routes allow the check `streaming` to send some. */
const isDirect = (model: string): boolean => !/^(rotation|autoselect|user-[a-z]+)[:/]/.test(model);

function variableName(...words: readonly string[]): string {
  return `AISBF_${words.join('_')}`.toUpperCase().replaceAll(/[^A-Z0-9]/g, '_');
}

function tokenVariable(identity: SpecIdentity): string {
  return variableName('TOKEN', identity.name);
}

const tokenReference = (identity: SpecIdentity): string => `\${${tokenVariable(identity)}}`;

function clusterIdentity(identity: SpecIdentity): ClusterIdentity {
  const token = tokenReference(identity);
  if (identity.username === undefined) return { id: identity.name, kind: 'global', token };
  return {
    id: identity.name,
    kind: 'user',
    username: identity.username,
    scope: identity.scope ?? 'both',
    role: identity.role ?? 'user',
    ...omitUndefined({ harness: identity.harness }),
    token,
  };
}

const passwordVariable = (identity: SpecIdentity): string => variableName('PASSWORD', identity.name);

const testUserAccount = (identity: SpecIdentity): ClusterAccount => ({
  id: `${identity.name}-dashboard`,
  kind: 'dashboard',
  username: identity.username ?? '',
  password: `\${${passwordVariable(identity)}}`,
});

const isTestUser = ({ harness }: SpecIdentity): boolean => harness === true;

const nodeAccount = (spec: LabSpec): ClusterAccount => ({
  id: DASHBOARD_ACCOUNT,
  kind: 'dashboard',
  username: spec.dashboardUsername ?? DASHBOARD_ACCOUNT,
  password: `\${AISBF_DASHBOARD_PASSWORD}`,
});

/** A user's dashboard password is their token. An account that belongs to no user becomes the account of the nodes. */
export function labAccountFor(spec: LabSpec, { id, username }: Pick<ClusterAccount, 'id' | 'username'>): ClusterAccount {
  const user = spec.identities.find((identity) => identity.username === username);
  return user === undefined ? { ...nodeAccount(spec), id } : { id, kind: 'dashboard', username, password: tokenReference(user) };
}

function inOrder<T extends { readonly id: string }>(items: readonly T[], order: readonly string[] | undefined): readonly T[] {
  if (order === undefined) return items;
  return [...items].sort((left, right) => order.indexOf(left.id) - order.indexOf(right.id));
}

function nameOf(items: readonly { readonly id: string; readonly name: string }[], id: string): string {
  return items.find((item) => item.id === id)?.name ?? id;
}

/** The request size that the balancer must accept: a long conversation with an image. */
export const MAX_BODY_BYTES = 2_000_000;

export function clusterDocument(spec: LabSpec, addresses: LabAddresses): ClusterDocument {
  const { production, staging } = spec.environments;
  const nodeUrl = (nodeId: string): string => addresses.nodes[nodeId] ?? '';
  const firstProvider = spec.providers[0];
  return {
    name: spec.cluster,
    environment: production.name,
    contract: spec.contract,
    ...(spec.contract === 'aisbf-0.99' ? { release: spec.release } : {}),
    ...omitUndefined({ authentication: spec.authentication }),
    isLab: true,
    entry: {
      url: addresses.entry,
      ...omitUndefined({ upstreamHeader: addresses.upstreamHeader }),
      maxBodyBytes: MAX_BODY_BYTES,
    },
    // The `name` of a node, identity or route in the lab becomes its `id` in the cluster file.
    nodes: inOrder(spec.nodes, spec.order?.nodes).map((node) => ({ id: node.name, url: nodeUrl(node.id), mysqlHost: node.host })),
    identities: [
      ...inOrder(spec.identities, spec.order?.identities).map(clusterIdentity),
      ...(spec.dashboards?.map((account) => labAccountFor(spec, account)) ?? [
        nodeAccount(spec),
        ...spec.identities.filter(isTestUser).map(testUserAccount),
      ]),
    ],
    mysql: { url: `\${AISBF_MYSQL_URL}`, writeUrl: `\${AISBF_MYSQL_WRITE_URL}`, nodesAccount: `\${AISBF_MYSQL_NODES_URL}` },
    redis: {
      url: `\${AISBF_REDIS_URL}`,
      cachePrefix: production.cachePrefix,
      responsePrefix: production.responsePrefix,
      maxTtlSeconds: spec.maxResponseTtl,
      ...(spec.config?.shared.settings?.responseCache.enabled === false && { responseCache: false }),
    },
    neighbours: [
      {
        name: staging.name,
        cachePrefix: staging.cachePrefix,
        responsePrefix: staging.responsePrefix,
        probe: {
          url: nodeUrl(spec.staging.id),
          identity: clusterIdentity(spec.stagingIdentity),
          model: firstProvider === undefined ? '' : `${firstProvider.id}/${firstProvider.model}`,
        },
      },
    ],
    routes: inOrder(spec.routes, spec.order?.routes).map((route) => ({
      id: route.name,
      // The checker remarks on a spelling that the nodes would reject.
      model: spec.contract === 'playbook' || isDirect(route.model) ? route.model : route.model.replace(/^([\w-]+):/, '$1/'),
      identities: route.identities.map((id) => nameOf(spec.identities, id)),
      ...(isDirect(route.model) && { forceStream: true }),
      expect: { ...ROUTE_EXPECTATIONS, maxLatencyMs: spec.maxLatencyMs },
    })),
    // The environment is named production, but writing to it is safe because it is a lab.
    convergence: { withinSeconds: 5, inProduction: true },
    allow: ['spends', 'mutates', ...(spec.allowsHarm === true ? ['harm'] : [])],
    ...(spec.specs && { recordedSpecs: true, specs: spec.specs }),
  };
}

export function clusterEnv(spec: LabSpec, secrets: LabSecrets, addresses: LabAddresses): Readonly<Record<string, string>> {
  const { production } = spec.environments;
  const mysqlUrl = (account: string, password: string): string =>
    `mysql://${account}:${password}@${addresses.mysql.host}:${addresses.mysql.port}/${production.schema}`;
  const allIdentities = [...spec.identities, spec.stagingIdentity];
  const tokenEntries = allIdentities.map((identity) => [tokenVariable(identity), tokenOf(secrets, identity.id)] as const);
  // A user's dashboard password is their token (see seed-sql.ts).
  const passwordEntries = spec.identities.filter(isTestUser).map((user) => [passwordVariable(user), tokenOf(secrets, user.id)] as const);
  return {
    ...Object.fromEntries(tokenEntries),
    AISBF_DASHBOARD_PASSWORD: secrets.dashboard,
    ...Object.fromEntries(passwordEntries),
    AISBF_MYSQL_URL: mysqlUrl(READ_ONLY_MYSQL_ACCOUNT, secrets.reader),
    AISBF_MYSQL_WRITE_URL: mysqlUrl(WRITING_MYSQL_ACCOUNT, secrets.writer),
    AISBF_MYSQL_NODES_URL: mysqlUrl(production.account, secrets.nodes.production),
    AISBF_REDIS_URL: `redis://${addresses.redis.host}:${addresses.redis.port}/0`,
  };
}

export function clusterText(document: ClusterDocument, undeclared: readonly Undeclared[] = []): string {
  const omittedKeys: readonly string[] = undeclared;
  const declared = Object.fromEntries(Object.entries(document).filter(([key]) => !omittedKeys.includes(key)));
  return yamlText(declared);
}
