/**
 * Describes a lab's cluster as plain data (a "spec"), without ports, processes or secrets.
 * Nodes, identities and routes have both an `id` and a `name`. Faults use the id as their target, and aisbf-check sees the name in its
 * cluster file. The name equals the id, except in a lab with random names.
 */
import type { TeamFiles } from '../generated-files/node-files.js';

export type EnvironmentName = 'production' | 'staging';

export interface SpecNode {
  readonly id: string;
  readonly name: string;
  readonly environment: EnvironmentName;
  /** The source address of the node's connections, by which MySQL and Redis identify it. */
  readonly host: string;
  /** The fault `node-other-prefix` gives one prefix to the nodes with the same number, and another to those without a number. */
  readonly prefixGroup?: number;
  /** Whether the prefix of that fault begins with the declared cache prefix. Keys outside it fail the check `prefix-isolation` too. */
  readonly isBelowCachePrefix?: boolean;
}

export interface SpecEnvironment {
  /** The environment's name in the cluster file. */
  readonly name: string;
  /** The environment's schema on the shared MySQL server. */
  readonly schema: string;
  /** The MySQL account of its nodes, which can access only that schema. */
  readonly account: string;
  readonly cachePrefix: string;
  readonly responsePrefix: string;
}

export const RELEASE_COOLDOWN_SECONDS = 300;

export interface SpecProvider {
  readonly id: string;
  readonly type: 'ollama' | 'kilo';
  /** The host name that nodes call. Each node's outbound proxy resolves it. */
  readonly host: string;
  readonly endpoint: string;
  readonly model: string;
  /** Further models of this provider that the nodes list. */
  readonly otherModels?: readonly string[];
  /** How long a node waits for this provider if it hangs, for one attempt of a chat. It is absent if the type sets no such limit. */
  readonly timeoutSeconds?: number;
  /** The default is 2, so that a lab recovers at once. */
  readonly cooldownSeconds?: number;
}

/** A provider that does not run as itself, or whose state the files do not show. A chat that can reach it measures an assumption. */
export interface Stub {
  /** The provider's id in `providers.json`. */
  readonly provider: string;
  /** Its type as written. */
  readonly type: string;
  /** A clause that follows "The lab assumes that". */
  readonly assumed: string;
  /** A clause that follows "Otherwise,". */
  readonly otherwise: string;
}

/** One provider of a rotation. */
export interface SpecMember {
  readonly provider: string;
  readonly model: string;
  /** AISBF treats the weight as a priority. It calls the member with the highest weight, and the next member only after a failure. */
  readonly weight: number;
  /** Whether the nodes try it only after all other members. Its weight here is then lower than theirs, whatever the file says. */
  readonly isLastResort?: true;
  /** The token limit that the rotation adds to a chat without one. */
  readonly maxTokens?: number;
}

/** A model name that AISBF serves from a weighted list of providers. */
export interface SpecRotation {
  readonly id: string;
  readonly members: readonly SpecMember[];
}

/** A model name for which another model picks the rotation to use. */
export interface SpecAutoselect {
  readonly id: string;
  /** The model that makes the choice, as `provider/model`. */
  readonly selectionModel: string;
  /** The ids of the rotations to choose from. */
  readonly choices: readonly string[];
  /** The default is the first choice. */
  readonly fallback?: string;
}

type Routes = Pick<LabSpec, 'providers' | 'rotations' | 'autoselects'>;

/** The lists that one node has in place of the cluster's. */
export interface NodeRoutes extends Partial<Routes> {
  readonly node: string;
}

/** A user's spec, with the keys of a spec file. */
export type WrittenSpec = Readonly<Record<string, unknown>>;

/** A caller with an API token, which is either global or belongs to a user. */
export interface SpecIdentity {
  readonly id: string;
  readonly name: string;
  readonly kind: 'global' | 'user';
  /** Only an identity of the kind `user` has a username. */
  readonly username?: string;
  readonly role?: 'user' | 'admin';
  /** The interfaces for which the token is valid. The default is `both`. */
  readonly scope?: 'api' | 'mcp' | 'both';
  /** Marks the dedicated test user. */
  readonly harness?: boolean;
  /** The user's private provider, which is stored in the database. */
  readonly own?: SpecProvider;
}

/** A model name together with the identities that request it. */
export interface SpecRoute {
  readonly id: string;
  readonly name: string;
  /** The model as the cluster file writes it, such as `autoselect:chat-default`. */
  readonly model: string;
  /** The ids of the identities that use this route. */
  readonly identities: readonly string[];
}

export interface LabSpec {
  readonly cluster: string;
  readonly contract: LabContract;
  readonly release: string;
  readonly nodes: readonly SpecNode[];
  readonly staging: SpecNode;
  readonly environments: Readonly<Record<EnvironmentName, SpecEnvironment>>;
  readonly providers: readonly SpecProvider[];
  readonly rotations: readonly SpecRotation[];
  readonly autoselects: readonly SpecAutoselect[];
  /** With false, fake nodes retry a provider or Redis without waiting. */
  readonly retryDelays?: boolean;
  /** A team's own files. The nodes then run these, and the 3 lists above only summarize them. */
  readonly config?: {
    readonly shared: TeamFiles;
    readonly byNode: Readonly<Record<string, TeamFiles>>;
    /** Sentences on where the lab departs from the files. */
    readonly notes: readonly string[];
    /** The stubs, under the key that `lab.json` fixes. It is absent until the kind of node is known. Every started lab has it. */
    readonly standIns?: readonly Stub[];
  };
  readonly identities: readonly SpecIdentity[];
  /** The identity that holds the staging node's global token. */
  readonly stagingIdentity: SpecIdentity;
  readonly routes: readonly SpecRoute[];
  readonly nodeRoutes?: readonly NodeRoutes[];
  /** The specs of the lab's cluster file. */
  readonly specs?: readonly WrittenSpec[];
  /** Whether the cluster file lets specs call a provider that has already failed. */
  readonly allowsHarm?: boolean;
  /** The dashboard accounts of the cluster file. By default they are those of the nodes and of the test user. */
  readonly dashboards?: readonly { readonly id: string; readonly username: string }[];
  /** The lifetime of a response-cache entry, in seconds. */
  readonly responseTtl: number;
  /** The longest lifetime that the cluster file allows, in seconds. */
  readonly maxResponseTtl: number;
  /** The latency limit that the cluster file sets for every route. */
  readonly maxLatencyMs: number;
  /** The username of the dashboard account in the nodes' configuration files. The default is `dashboard`. */
  readonly dashboardUsername?: string;
  /** If false, the nodes require no token. */
  readonly authentication?: false;
  /** The order of the lists in the cluster file, as ids. By default it is the order of the lists above. */
  readonly order?: { readonly nodes: readonly string[]; readonly identities: readonly string[]; readonly routes: readonly string[] };
}

export const routesOfNode = (spec: LabSpec, id: string): Routes => ({ ...spec, ...spec.nodeRoutes?.find(({ node }) => node === id) });

/** Returns the provider with that id, or throws. */
export function providerOf(spec: LabSpec, id: string): SpecProvider {
  const found = spec.providers.find((provider) => provider.id === id);
  if (found === undefined) throw new Error(`Failed to find the provider ${id}: the lab has none of that id. Please use one of its own.`);
  return found;
}

/** Returns the identity with that id, or throws. */
export function identityOf(spec: LabSpec, id: string): SpecIdentity {
  const found = spec.identities.find((identity) => identity.id === id);
  if (found === undefined) throw new Error(`Failed to find the identity ${id}: the lab has none of that id. Please use one of its own.`);
  return found;
}

/** Returns the route with that id, or throws. */
export function routeOf(spec: LabSpec, id: string): SpecRoute {
  const found = spec.routes.find((route) => route.id === id);
  if (found === undefined) throw new Error(`Failed to find the route ${id}: the lab has none of that id. Please use one of its own.`);
  return found;
}

/** Returns the production or staging node with that id, or throws. */
export function nodeOf(spec: LabSpec, id: string): SpecNode {
  const found = [...spec.nodes, spec.staging].find((node) => node.id === id);
  if (found === undefined) throw new Error(`Failed to find the node ${id}: the lab has none of that id. Please use one of its own.`);
  return found;
}

/** Whether the nodes behave as AISBF was released (`aisbf-0.99`) or as it is documented (`playbook`). */
export type LabContract = 'aisbf-0.99' | 'playbook';
