import type { BalancerResponse, DiscoveredNode } from './discovery/observations.js';

/** A response header of the balancer that may name the node. */
export interface UpstreamProposal {
  readonly header: string;
  /** The distinct values of the header, in the order in which they were received. */
  readonly values: readonly string[];
  /** Maps each value that could be matched to the URL of its node. */
  readonly nodeOf: ReadonlyMap<string, string>;
}

/** These standard headers never identify a node. */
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
const lastOf = (value: string): string => value.split(',').at(-1)?.trim() ?? value;

/** Returns the names and addresses that a balancer could use for this node, apart from a custom name. */
function namesOf({ url, addresses, ownAddress }: DiscoveredNode): readonly string[] {
  const { host, hostname, port, protocol } = new URL(url);
  const withPort = port === '' ? `${hostname}:${protocol === 'https:' ? 443 : 80}` : host;
  const label = hostname.split('.')[0] ?? hostname;
  return [
    host,
    hostname,
    withPort,
    ...(/^\d+$/.test(label) ? [] : [label]),
    ...addresses,
    ...(ownAddress === undefined ? [] : [ownAddress]),
  ];
}

/** Returns the URL of the node that matches, or undefined unless exactly one does. */
function findUniqueNode(nodes: readonly DiscoveredNode[], matches: (node: DiscoveredNode) => boolean): string | undefined {
  const matching = nodes.filter(matches);
  return matching.length === 1 ? matching[0]?.url : undefined;
}

/** Finds the node for a header value: by its names, by the same header in its direct response, or by the address in its redirect. */
function nodeBehind(
  header: string,
  value: string,
  nodes: readonly DiscoveredNode[],
  responses: readonly BalancerResponse[],
): string | undefined {
  const redirectAddresses = new Set(
    responses.filter(({ headers }) => lastOf(headers[header] ?? '') === value).map(({ ownAddress }) => ownAddress),
  );
  const [redirectAddress] = redirectAddresses;
  return (
    findUniqueNode(nodes, (node) => namesOf(node).includes(value)) ??
    findUniqueNode(nodes, ({ headers }) => headers[header] === value) ??
    (redirectAddresses.size === 1 && redirectAddress !== undefined
      ? findUniqueNode(nodes, ({ ownAddress }) => ownAddress === redirectAddress)
      : undefined)
  );
}

function evaluateHeader(
  header: string,
  nodes: readonly DiscoveredNode[],
  responses: readonly BalancerResponse[],
): UpstreamProposal | undefined {
  const rawValues = responses.map(({ headers }) => headers[header]);
  if (rawValues.some((value) => value === undefined || value === '')) return undefined;
  const values = [...new Set(rawValues.map((value) => lastOf(value ?? '')))];
  // A header with more values than there are nodes is a request id or a timestamp.
  if (values.length > nodes.length) return undefined;
  const nodeOf = new Map(
    values.flatMap((value): [string, string][] => {
      const url = nodeBehind(header, value, nodes, responses);
      return url === undefined ? [] : [[value, url]];
    }),
  );
  // A header that has two values for one node does not name nodes.
  if (new Set(nodeOf.values()).size < nodeOf.size) return undefined;
  // If no value matches a node, a constant may be the balancer's name, a release or a region, and values that never repeat may be ids.
  if (nodeOf.size === 0 && (values.length < 2 || values.length === responses.length)) return undefined;
  return { header, values, nodeOf };
}

const SUGGESTIVE_NAME = /upstream|backend|served|server|node|host|pod/i;

/**
 * Finds the response headers in which the balancer may name the node, by comparing its responses with each other and with the nodes' own.
 * It needs no list of balancer products. Headers that identify more nodes come first, then those with a suggestive name.
 */
export function proposeUpstream(nodes: readonly DiscoveredNode[], responses: readonly BalancerResponse[]): readonly UpstreamProposal[] {
  const successful = responses.filter(({ problem }) => problem === undefined);
  const headers = Object.keys(successful[0]?.headers ?? {}).filter((name) => !IGNORED_HEADERS.has(name));
  return headers
    .flatMap((header) => evaluateHeader(header, nodes, successful) ?? [])
    .sort((a, b) => b.nodeOf.size - a.nodeOf.size || Number(SUGGESTIVE_NAME.test(b.header)) - Number(SUGGESTIVE_NAME.test(a.header)));
}

/** Returns true if every value of the header was matched to a node. */
export const isFullyMatched = ({ values, nodeOf }: UpstreamProposal): boolean => values.every((value) => nodeOf.has(value));

/** Maps the URL of each node to the balancer's name for it. */
export const balancerNamesByUrl = ({ nodeOf }: UpstreamProposal): ReadonlyMap<string, string> =>
  new Map([...nodeOf].map(([value, url]) => [url, value]));

/** Returns the `upstream` key to write for a node. None is needed if the value is its id, host or `host:port`, which match by default. */
export function upstreamValue(node: { readonly id: string; readonly url: string }, value: string | undefined): string | undefined {
  if (value === undefined || value === node.id) return undefined;
  const { host, hostname, port, protocol } = new URL(node.url);
  const withPort = port === '' ? `${hostname}:${protocol === 'https:' ? 443 : 80}` : host;
  return value === host || value === withPort ? undefined : value;
}
