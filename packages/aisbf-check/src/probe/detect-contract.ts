import type { Check } from '../checks/core/check.js';
import type { Responses } from '../checks/core/judging.js';
import { factorsOf } from '../checks/probes/http.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { Contract } from '../contracts/contract.js';
import { type Decision, decideContract, isHealthIntercepted, type NodeTraits } from '../contracts/decide-contract.js';
import { httpResponseOf, responseView } from '../contracts/http-response.js';
import { readResponse } from '../contracts/reading.js';
import { contractFor, type Variant } from '../contracts/registry.js';
import { requestKey } from '../model/key.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { Bearer, Destination, HttpRequest } from '../model/probe-request.js';
import type { ContractDecided } from '../record/events.js';

/** A contract describes how a kind and release of AISBF node behaves. This is the one that a run tests against, with the reason. */
export interface ContractChoice {
  readonly contract: Contract;
  readonly why: string;
}

const NOBODY: Bearer = { kind: 'none' };

function get(node: string, path: string, bearer: Bearer): HttpRequest {
  const to: Destination = { kind: 'node', id: node };
  const parts = { to, bearer, method: 'GET' as const, path };
  const health = path === '/health' ? { health: true } : {};
  return { kind: 'http', key: requestKey(parts), effect: 'read', factors: factorsOf(to, bearer), ...parts, ...health };
}

/** Returns the contract if the cluster file fixes it completely. Only the behaviour of `/health` is then left to detect. */
export function declaredContract(cluster: Cluster): ContractChoice | undefined {
  const { contract, release } = cluster;
  if (contract === 'auto' || (contract === 'aisbf-0.99' && release === undefined)) return undefined;
  return {
    contract: contractFor(contract, release),
    why: `the cluster file says ${contract}${release === undefined ? '' : `, release ${release}`}`,
  };
}

/** Returns true if a check tests which tokens the nodes accept. */
export const testsTokens = ({ layer }: Pick<Check, 'layer'>): boolean => layer === 'auth';

const tokensOf = (cluster: Cluster): readonly Bearer[] =>
  cluster.identities.filter((identity) => identity.kind === 'global').map(({ id }) => ({ kind: 'identity', id }));

/** Returns the requests that detect the contract. They are ordinary reads, so checks reuse their responses. */
export function contractRequests(cluster: Cluster): readonly HttpRequest[] {
  return cluster.nodes
    .filter((node) => node.drain === undefined)
    .flatMap(({ id }) => [
      ...['/', '/health', '/version'].map((path) => get(id, path, NOBODY)),
      ...tokensOf(cluster).map((bearer) => get(id, '/version', bearer)),
    ]);
}

function sightingOf(node: string, cluster: Cluster, seen: Responses): NodeTraits {
  const viewOf = (path: string, bearer: Bearer) => {
    const response = httpResponseOf(seen.get(get(node, path, bearer).key));
    return response && responseView(response);
  };
  const healthObservation = seen.get(get(node, '/health', NOBODY).key);
  const health = healthObservation && readResponse(healthObservation.question, healthObservation.outcome);
  const anonymousVersion = viewOf('/version', NOBODY);
  const root = viewOf('/', NOBODY)?.json;
  const version = [...tokensOf(cluster), NOBODY]
    .map((bearer) => versionOf(viewOf('/version', bearer)?.json))
    .find((candidate) => candidate !== undefined);
  return {
    node,
    ...omitUndefined({ root, version }),
    ...(health?.status === undefined
      ? {}
      : { healthOpen: health.status === 200, healthClosed: health.status < 500 && health.isFromGateway }),
    ...(anonymousVersion === undefined ? {} : { versionOpen: anonymousVersion.status === 200 }),
  };
}

function versionOf(json: unknown): string | undefined {
  if (typeof json !== 'object' || json === null || !('version' in json)) return undefined;
  return typeof json.version === 'string' ? json.version : undefined;
}

const variantOf = ({ openHealth }: Decision): Variant => (openHealth === undefined ? {} : { openHealth });

/**
 * Detects the contract from the nodes' responses. A declared contract is kept, and only its release is detected. Whatever the file says, a
 * sidecar or an ingress may serve `/health` itself, and then that endpoint shows nothing about a token.
 */
export function detectContract(cluster: Cluster, seen: Responses): ContractChoice {
  const nodes = cluster.nodes.filter((node) => node.drain === undefined);
  const sightings = nodes.map((node) => sightingOf(node.id, cluster, seen));
  const declared = declaredContract(cluster);
  if (declared !== undefined) {
    if (cluster.contract !== 'aisbf-0.99' || !isHealthIntercepted(sightings)) return declared;
    return {
      contract: contractFor('aisbf-0.99', cluster.release, { openHealth: true }),
      why: `${declared.why}; something in front of most nodes responds to /health`,
    };
  }
  const decision = decideContract(sightings);
  if (cluster.contract === 'auto') {
    const release = decision.contract === 'aisbf-0.99' ? (cluster.release ?? decision.release) : decision.release;
    return { contract: contractFor(decision.contract, release, variantOf(decision)), why: decision.why };
  }
  const release = decision.contract === cluster.contract ? decision.release : undefined;
  return {
    contract: contractFor(cluster.contract, release, variantOf(decision)),
    why: `the cluster file says ${cluster.contract}; ${decision.why}`,
  };
}

export const decidedEvent = ({ contract, why }: ContractChoice): ContractDecided => ({
  type: 'contract-decided',
  contract: contract.id,
  release: contract.release,
  quirks: [...contract.quirks],
  why,
});
