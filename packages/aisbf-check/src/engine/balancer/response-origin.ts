import { responseView } from '../../contracts/http-response.js';
import { digest } from '../../model/key.js';
import type { HttpResponse } from '../../model/observation.js';

export interface Origin {
  /** The node that served the request. `by` says what identified it: the balancer's `header`, or a response unique to it (`effect`). */
  readonly served?: { readonly node: string; readonly by: 'header' | 'effect' };
  /** True if the responses of all nodes are known and this response matches none of them. */
  readonly isForeign: boolean;
}

export interface ResponseFingerprints {
  readonly nodes: ReadonlyMap<string, readonly string[]>;
  readonly coversAllNodes: boolean;
}

const FINGERPRINT_LENGTH = 24;

/** Hashes the status and body of a response. Headers are ignored, because they vary between responses. */
const fingerprintOf = (http: HttpResponse): string => {
  const { status, json, body } = responseView(http);
  return digest([status, json ?? body], FINGERPRINT_LENGTH);
};

/** Groups nodes by fingerprint, given each node's responses to the same request. Nodes whose responses vary are omitted. */
export function fingerprintsOf(responses: ReadonlyMap<string, readonly HttpResponse[]>): ResponseFingerprints {
  const nodes = new Map<string, string[]>();
  let stableNodes = 0;
  for (const [node, nodeResponses] of responses) {
    const [fingerprint, differentFingerprint] = new Set(nodeResponses.map(fingerprintOf));
    if (fingerprint === undefined || differentFingerprint !== undefined) continue;
    stableNodes += 1;
    const alike = nodes.get(fingerprint);
    if (alike === undefined) nodes.set(fingerprint, [node]);
    else alike.push(node);
  }
  return { nodes, coversAllNodes: stableNodes === responses.size };
}

export const uniqueNodes = ({ nodes }: ResponseFingerprints): ReadonlySet<string> =>
  new Set([...nodes.values()].filter((alike) => alike.length === 1).flat());

export function originOf({ nodes, coversAllNodes }: ResponseFingerprints, http: HttpResponse): Origin {
  const [matchingNode, secondMatch] = nodes.get(fingerprintOf(http)) ?? [];
  const isForeign = coversAllNodes && matchingNode === undefined;
  if (http.servedBy !== undefined) {
    const { node } = http.servedBy;
    return node === undefined ? { isForeign } : { served: { node, by: 'header' }, isForeign };
  }
  if (matchingNode === undefined || secondMatch !== undefined) return { isForeign };
  return { served: { node: matchingNode, by: 'effect' }, isForeign };
}
