import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import type { LabContract } from '../model/lab-options.js';
import type {
  EnvironmentName,
  LabSpec,
  SpecAutoselect,
  SpecIdentity,
  SpecMember,
  SpecNode,
  SpecProvider,
  SpecRotation,
  SpecRoute,
} from './spec.js';

const MODEL = 'chat-model';
/** Each production node has its own address, from 127.0.1.1 to 127.0.1.100. */
export const MAX_NODES = 100;
const STAGING_LAST_OCTET = 200;
const APP_IDENTITIES: readonly string[] = ['ops', 'admin'];

function node(id: string, environment: EnvironmentName, lastOctet: number): SpecNode {
  return { id, name: id, environment, host: `127.0.1.${lastOctet}` };
}

function provider(id: string, type: SpecProvider['type'], path = ''): SpecProvider {
  const host = `${id}.internal`;
  return { id, type, host, endpoint: `http://${host}${path}`, model: MODEL };
}

/** The first provider gets the highest weight, so nodes prefer it. */
function rotation(id: string, ...providers: readonly string[]): SpecRotation {
  const members: SpecMember[] = providers.map((name, index) => ({ provider: name, model: MODEL, weight: index === 0 ? 10 : 5 }));
  return { id, members };
}

function autoselect(id: string, selector: string, ...choices: readonly string[]): SpecAutoselect {
  return { id, selectionModel: `${selector}/${MODEL}`, choices };
}

function user(id: string, overrides: Partial<SpecIdentity> = {}): SpecIdentity {
  return { id, name: id, kind: 'user', username: id, role: 'user', ...overrides };
}

function route(id: string, model: string, identities: readonly string[]): SpecRoute {
  return { id, name: id, model, identities };
}

const PROVIDERS = [provider('alpha', 'ollama'), provider('beta', 'kilo', '/v1'), provider('gamma', 'ollama')];

/** The rotations use different pairs of providers, so that a failing provider can be distinguished from a failing route. */
const ROTATIONS = [
  rotation('support-private-rotation', 'alpha', 'beta'),
  rotation('chat-quick', 'alpha', 'gamma'),
  rotation('chat-thorough', 'gamma', 'alpha'),
  rotation('coding-quick', 'beta', 'gamma'),
  rotation('coding-thorough', 'gamma', 'beta'),
];

const AUTOSELECTS = [
  autoselect('chat-default', 'alpha', 'chat-quick', 'chat-thorough'),
  autoselect('coding-default', 'gamma', 'coding-quick', 'coding-thorough'),
];

const IDENTITIES: readonly SpecIdentity[] = [
  { id: 'ops', name: 'ops', kind: 'global' },
  user('admin', { role: 'admin' }),
  user('alice', { own: provider('alice-home', 'ollama') }),
  user('bob', { own: provider('bob-home', 'ollama') }),
  user('probe', { harness: true, own: provider('probe-home', 'ollama') }),
];

const ROUTES: readonly SpecRoute[] = [
  route('chat-default', 'autoselect:chat-default', APP_IDENTITIES),
  route('support-private', 'rotation:support-private-rotation', APP_IDENTITIES),
  route('coding-default', 'autoselect:coding-default', APP_IDENTITIES),
  ...PROVIDERS.map(({ id, model }) => route(`direct-${id}`, `${id}/${model}`, APP_IDENTITIES)),
  route('alice-own', 'user-provider:alice-home', ['alice']),
  route('bob-own', 'user-provider:bob-home', ['bob']),
];

export interface SpecOptions {
  /** The number of production nodes, from 1 to {@link MAX_NODES}. */
  readonly nodes: number;
  readonly contract?: LabContract;
  /** The latency limit of every route. Real nodes need more than the default, because their first provider call loads a library. */
  readonly maxLatencyMs?: number;
  readonly release?: string;
}

/** The cluster is healthy with both fake and real AISBF nodes. */
export function labSpec({ nodes, contract = 'aisbf-0.99', release = DEFAULT_RELEASE, maxLatencyMs = 4000 }: SpecOptions): LabSpec {
  return {
    cluster: 'example',
    contract,
    release,
    nodes: Array.from({ length: nodes }, (_, index) => node(`aisbf-${index + 1}`, 'production', index + 1)),
    staging: node('staging-1', 'staging', STAGING_LAST_OCTET),
    environments: {
      production: {
        name: 'production',
        schema: 'aisbf_prod',
        account: 'aisbf_prod_node',
        cachePrefix: 'aisbf:prod:',
        responsePrefix: 'aisbf:prod:response:',
      },
      staging: {
        name: 'staging',
        schema: 'aisbf_staging',
        account: 'aisbf_staging_node',
        cachePrefix: 'aisbf:staging:',
        responsePrefix: 'aisbf:staging:response:',
      },
    },
    providers: PROVIDERS,
    rotations: ROTATIONS,
    autoselects: AUTOSELECTS,
    identities: IDENTITIES,
    stagingIdentity: { id: 'staging-ops', name: 'staging-ops', kind: 'global' },
    routes: ROUTES,
    // Both lifetimes are in seconds.
    responseTtl: 600,
    maxResponseTtl: 900,
    maxLatencyMs,
  };
}
