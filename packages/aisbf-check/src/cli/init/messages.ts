import type { BalancerResponse, DiscoveredNode, TokenResult } from './discovery/observations.js';
import type { UpstreamProposal } from './propose-upstream.js';

/** Formats a count with its noun: `1 node`, `3 nodes`. */
export const countWithNoun = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`;

/** Describes what `init` found at the address of a node. */
export const nodeLine = ({ url, problem, providers, rotations, autoselects }: DiscoveredNode): string =>
  problem === undefined
    ? `${url}: AISBF node, ${countWithNoun(providers.length, 'provider')}, ${countWithNoun(rotations.length, 'rotation')}, ${countWithNoun(autoselects.length, 'autoselect')}`
    : `${url}: ${problem}`;

/** Describes how many nodes accept a token, and why the others reject it. */
export function tokenLine(label: string, results: readonly TokenResult[]): string {
  const refusing = results.filter(({ accepted }) => !accepted);
  const ratio = `${results.length - refusing.length} of ${countWithNoun(results.length, 'node')}`;
  if (refusing.length === 0) return `${label}: accepted by ${ratio}`;
  return `${label}: accepted by ${ratio}; ${refusing.map(({ url, why }) => `${url}: ${why}`).join('; ')}`;
}

/** Describes the failed requests through the balancer. Returns undefined if all succeeded. */
export function balancerProblem(responses: readonly BalancerResponse[]): string | undefined {
  const failed = responses.filter(({ problem }) => problem !== undefined);
  if (failed.length === 0) return undefined;
  return `${failed.length} of ${countWithNoun(responses.length, 'request')} failed: ${failed[0]?.problem}`;
}

/** Returns lines such as `blue is http://10.0.0.1:8000`. Each line maps a value of the balancer's response header to a node. */
const valueLines = ({ values, nodeOf }: UpstreamProposal): readonly string[] =>
  values.toSorted().map((value) => `${value} is ${nodeOf.get(value) ?? 'unknown'}`);

/** Describes the values of a balancer header: `x-upstream: blue is http://10.0.0.1:8000, green is unknown`. */
export const upstreamLine = (proposal: UpstreamProposal): string => `${proposal.header}: ${valueLines(proposal).join(', ')}`;

/** Describes the values of a balancer header, one per line. */
export const upstreamLines = (proposal: UpstreamProposal): string => valueLines(proposal).join('\n');
