/** In a lab that lacks one of its requirements, a fault would change nothing, or could not be proven. */
import type { AisbfJson } from '../generated-files/node-files.js';
import type { LabSpec, SpecIdentity } from '../topology/spec.js';
import { providerWorks, rankedProviders, streamingProvider, whyProviderFails } from './helpers/lab-providers.js';
import { plannedSetup } from './helpers/planned-setup.js';
import { allNodes } from './helpers/select-nodes.js';
import { type Refusal, type Requirement, splitNodeProviderTarget } from './requirement.js';

/** Returns the node that a target names, or else all nodes. */
function nodesConcerned(labSpec: LabSpec, target: string): readonly string[] {
  const all = allNodes(labSpec);
  const named = all.filter((id) => id === target || (target.includes('/') && id === splitNodeProviderTarget(target).node));
  return named.length > 0 ? named : all;
}

/** Builds a requirement from a test of the lab. */
export const need =
  (isMet: (labSpec: LabSpec, target: string) => boolean, refusal: Refusal): Requirement =>
  (labSpec, target) =>
    isMet(labSpec, target) ? undefined : refusal;

type SettingTest = (aisbf: AisbfJson) => boolean;

/** `lack` follows the id of a node. With `onAnyNode`, one node that has the setting is enough. */
function setting(isSet: SettingTest, lack: string, advice: string, { onAnyNode = false } = {}): Requirement {
  return (labSpec, target) => {
    const nodes = nodesConcerned(labSpec, target);
    const lacking = nodes.filter((id) => !isSet(plannedSetup(labSpec, id).aisbf));
    const isMet = onAnyNode ? lacking.length < nodes.length : lacking.length === 0;
    return isMet ? undefined : { why: `${lacking[0]} ${lack}`, advice };
  };
}

const usesMysql: SettingTest = ({ database }) => database.type === 'mysql' && Number.isInteger(database.mysql_port);
const hasStateInRedis: SettingTest = ({ cache }) => cache.type === 'redis' && Number.isInteger(cache.redis_port);
const hasResponsesInRedis: SettingTest = ({ response_cache: { enabled, backend } }) => enabled && backend === 'redis';

const authentication = setting(({ auth }) => auth.enabled, 'requires no token', 'set auth.enabled in aisbf.json');
const mysql = setting(usesMysql, 'does not use MySQL', 'set database.type to mysql in aisbf.json', { onAnyNode: true });

const globalTokens: Requirement = (labSpec, target) => {
  const { config } = labSpec;
  const node = nodesConcerned(labSpec, target).find((id) => (config?.byNode[id] ?? config?.shared)?.settings?.lacksTokens === true);
  return node === undefined ? undefined : { why: `${node} accepts no global token`, advice: 'add one to auth.tokens in aisbf.json' };
};

export const isApiUser = ({ kind, scope }: SpecIdentity): boolean => kind === 'user' && scope !== 'mcp';

const identity = (matches: (identity: SpecIdentity) => boolean, what: string): Requirement =>
  need(({ identities }) => identities.some(matches), { why: `the lab has no ${what}`, advice: 'add one to its identities' });

const allOf =
  (...requirements: readonly Requirement[]): Requirement =>
  (labSpec, target) =>
    requirements.map((requirement) => requirement(labSpec, target)).find((refusal) => refusal !== undefined);

/** Nodes look tokens up in MySQL. */
const tokenLookups = allOf(authentication, mysql);

const workingProvider: Requirement = (labSpec, target) => {
  const advice = 'add a provider that works to providers.json';
  const [provider] = rankedProviders(labSpec);
  if (provider === undefined) return { why: 'the lab has no provider', advice };
  const [reason] = nodesConcerned(labSpec, target).flatMap((node) => whyProviderFails(labSpec, node, provider.id) ?? []);
  return reason === undefined ? undefined : { why: `it needs a chat that succeeds, and ${reason}`, advice };
};

const workingTargetProvider: Requirement = (labSpec, target) => {
  const isProvider = labSpec.providers.some(({ id }) => id === target);
  const { node, provider } = isProvider ? { node: undefined, provider: target } : splitNodeProviderTarget(target);
  const nodes = node === undefined ? allNodes(labSpec) : [node];
  if (nodes.some((id) => providerWorks(labSpec, id, provider))) return undefined;
  const reason = whyProviderFails(labSpec, nodes[0] ?? '', provider);
  return { why: `it would change nothing: ${reason}`, advice: 'choose a provider that works' };
};

const workingTargetToken: Requirement = (labSpec, target) => {
  const isGlobal = labSpec.identities.some(({ id, kind }) => id === target && kind === 'global');
  return (isGlobal ? allOf(authentication, globalTokens) : tokenLookups)(labSpec, '');
};

/** The requirements that several faults share. Those about a setting apply to the target if it is a node, and otherwise to all nodes. */
export const needs = {
  nodes: (count: number): Requirement =>
    need(({ nodes }) => nodes.length >= count, { why: `it needs ${count} nodes`, advice: 'use more nodes' }),
  authentication,
  mysql,
  tokenLookups,
  redis: setting(
    (aisbf) => hasStateInRedis(aisbf) || hasResponsesInRedis(aisbf),
    'does not use Redis',
    'set cache.type to redis in aisbf.json',
    { onAnyNode: true },
  ),
  providerStateInRedis: setting(hasStateInRedis, 'keeps no provider state in Redis', 'set cache.type to redis in aisbf.json'),
  responseCache: setting(({ response_cache }) => response_cache.enabled, 'has no response cache', 'enable response_cache in aisbf.json'),
  /** A chat leaves its response in Redis. */
  responsesInRedis: allOf(
    setting(hasResponsesInRedis, 'caches no responses in Redis', 'enable response_cache with the backend redis in aisbf.json'),
    workingProvider,
  ),
  /** A chat of `sendUniqueChat` succeeds. */
  workingProvider,
  /** The target is `PROVIDER` or `NODE/PROVIDER`, and a chat over it succeeds. */
  workingTargetProvider,
  streams: need((labSpec) => streamingProvider(labSpec) !== undefined, {
    why: 'no provider of the lab delivers whole streams with this release',
    advice: 'add a provider of the type kilo to providers.json',
  }),
  globalIdentity: allOf(
    authentication,
    globalTokens,
    identity(({ kind }) => kind === 'global', 'global token'),
  ),
  apiUser: allOf(tokenLookups, identity(isApiUser, 'user with a token for the API')),
  testUser: allOf(
    tokenLookups,
    identity((user) => isApiUser(user) && user.harness === true, 'dedicated test user'),
  ),
  /** The target is an identity, and the nodes know its token. */
  workingTargetToken,
  /** The target is a user whose token is valid for the API. */
  apiUserAsTarget: allOf(
    workingTargetToken,
    need(({ identities }, target) => identities.some((user) => user.id === target && isApiUser(user)), {
      why: 'the token has the scope mcp, so the API rejects it already',
      advice: 'choose another user',
    }),
  ),
  releasedBehaviour: need(({ contract }) => contract !== 'playbook', {
    why: 'nodes that follow the playbook cannot show it',
    advice: 'use the contract aisbf-0.99',
  }),
} as const;
