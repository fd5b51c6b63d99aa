import type { BalancerResponse, DiscoveredNode } from './discovery/observations.js';
import { onePerMachine } from './dns-entries.js';

/** A response header of the load balancer that may name the node (the "upstream") which served the request, such as `x-upstream`. */
export interface UpstreamProposal {
  readonly header: string;
  readonly values: readonly string[];
  /** Maps a header value to the URL of its node. A value is missing here if its node is unknown. */
  readonly nodeOf: ReadonlyMap<string, string>;
}

const IGNORED_HEADERS: ReadonlySet<string> = new Set([
  'date',
  'age',
  'etag',
  'expires',
  'last-modified',
  'content-length',
  'content-type',
  'location',
  'vary',
  'connection',
  'keep-alive',
  'transfer-encoding',
]);

/** After a failover, nginx lists every upstream that it tried. The last one is the one that responded. */
const lastUpstreamIn = (value: string): string => value.split(',').at(-1)?.trim() ?? value;

function hostWithPort({ host, hostname, port, protocol }: URL): string {
  const defaultPort = protocol === 'https:' ? 443 : 80;
  return port === '' ? `${hostname}:${defaultPort}` : host;
}

function namesOf({ url, addresses, ownAddress }: DiscoveredNode): readonly string[] {
  const parsedUrl = new URL(url);
  const { host, hostname } = parsedUrl;
  const firstLabel = hostname.split('.')[0] ?? hostname;
  const isNumericLabel = /^\d+$/.test(firstLabel);
  return [
    host,
    hostname,
    hostWithPort(parsedUrl),
    ...(isNumericLabel ? [] : [firstLabel]),
    ...addresses,
    ...(ownAddress === undefined ? [] : [ownAddress]),
  ];
}

function findUniqueNode(nodes: readonly DiscoveredNode[], matches: (node: DiscoveredNode) => boolean): string | undefined {
  const matching = nodes.filter(matches);
  return matching.length === 1 ? matching[0]?.url : undefined;
}

function nodeBehind(
  header: string,
  value: string,
  nodes: readonly DiscoveredNode[],
  responses: readonly BalancerResponse[],
): string | undefined {
  const byName = findUniqueNode(nodes, (node) => namesOf(node).includes(value));
  if (byName !== undefined) return byName;
  // A node may send the same header when it is requested directly.
  const byDirectResponse = findUniqueNode(nodes, ({ headers }) => headers[header] === value);
  if (byDirectResponse !== undefined) return byDirectResponse;
  // A node reveals its own address in its redirect to the login page. All responses with this value must agree on the address.
  const responsesWithValue = responses.filter(({ headers }) => lastUpstreamIn(headers[header] ?? '') === value);
  const redirectAddresses = new Set(responsesWithValue.map(({ ownAddress }) => ownAddress));
  const [redirectAddress] = redirectAddresses;
  if (redirectAddresses.size !== 1 || redirectAddress === undefined) return undefined;
  return findUniqueNode(nodes, ({ ownAddress }) => ownAddress === redirectAddress);
}

/** Finds the node behind each value that the responses have in a header. */
export function matchHeader(header: string, nodes: readonly DiscoveredNode[], responses: readonly BalancerResponse[]): UpstreamProposal {
  const machines = nodes.flatMap(onePerMachine);
  const successful = responses.filter(({ problem }) => problem === undefined);
  const values = [...new Set(successful.flatMap(({ headers }) => headers[header] || []).map(lastUpstreamIn))];
  const nodeOf = new Map<string, string>();
  for (const value of values) {
    const url = nodeBehind(header, value, machines, successful);
    if (url !== undefined) nodeOf.set(value, url);
  }
  return { header, values, nodeOf };
}

function evaluateHeader(
  header: string,
  nodes: readonly DiscoveredNode[],
  responses: readonly BalancerResponse[],
): UpstreamProposal | undefined {
  const rawValues = responses.map(({ headers }) => headers[header]);
  if (rawValues.some((value) => value === undefined || value === '')) return undefined;
  const { values, nodeOf } = matchHeader(header, nodes, responses);
  // A header with more values than there are nodes is a request id or a timestamp.
  if (values.length > nodes.flatMap(onePerMachine).length) return undefined;
  // A header that has two values for one node does not name nodes.
  if (new Set(nodeOf.values()).size < nodeOf.size) return undefined;
  if (nodeOf.size === 0) {
    // No value was matched to a node. A constant header may be the balancer's name or a region. Values that never repeat may be request ids.
    const isConstant = values.length < 2;
    const neverRepeats = values.length === responses.length;
    if (isConstant || neverRepeats) return undefined;
  }
  return { header, values, nodeOf };
}

const LIKELY_HEADER_NAME = /upstream|backend|served|server|node|host|pod/i;

/**
 * Finds the response headers in which the balancer may name the node. It compares responses, so it works with any balancer product.
 * Headers that identify more nodes come first. On a tie, a name such as `x-upstream` or `x-backend` wins.
 */
export function proposeUpstream(nodes: readonly DiscoveredNode[], responses: readonly BalancerResponse[]): readonly UpstreamProposal[] {
  const successful = responses.filter(({ problem }) => problem === undefined);
  const headers = Object.keys(successful[0]?.headers ?? {}).filter((name) => !IGNORED_HEADERS.has(name));
  const nameScore = ({ header }: UpstreamProposal): number => (LIKELY_HEADER_NAME.test(header) ? 1 : 0);
  return headers
    .map((header) => evaluateHeader(header, nodes, successful))
    .filter((proposal) => proposal !== undefined)
    .sort((a, b) => b.nodeOf.size - a.nodeOf.size || nameScore(b) - nameScore(a));
}

export const isFullyMatched = ({ values, nodeOf }: UpstreamProposal): boolean => values.every((value) => nodeOf.has(value));

export const balancerNamesByUrl = ({ nodeOf }: UpstreamProposal): ReadonlyMap<string, string> =>
  new Map([...nodeOf].map(([value, url]) => [url, value]));

/**
 * Returns the header value to write as a node's `upstream` in the cluster file.
 * Returns undefined if the value equals the node's id or host, because those are recognised without an `upstream`.
 */
export function upstreamValue(node: { readonly id: string; readonly url: string }, value: string | undefined): string | undefined {
  if (value === undefined || value === node.id) return undefined;
  const url = new URL(node.url);
  return value === url.host || value === hostWithPort(url) ? undefined : value;
}
