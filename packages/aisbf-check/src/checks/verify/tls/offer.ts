import type { CheckContext } from '../../../engine/check.js';
import { attempt, end, type Judging, together } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { tlsRequest } from '../../../engine/probes/tls.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { TestResult } from '../../../model/test-result.js';
import { httpsNodes } from './destinations.js';
import { handshake } from './handshake.js';
import type { TlsKind } from './kind.js';

const NO_TLS = 'no TLS';

/**
 * Returns the TLS version that a node offers, or "no TLS". Ends the test case if its certificate is invalid, because a client then disconnects
 * before the version matters.
 */
function* tlsVersionOf(ctx: CheckContext, node: string): Judging<string> {
  if (!httpsNodes(ctx.cluster).includes(node)) return NO_TLS;
  const request = tlsRequest(toNode(node));
  const { protocol, untrusted, wrongName } = (yield* handshake(request)).answer;
  if (untrusted === undefined && wrongName === undefined) return protocol;
  return end(unknown('inconclusive', `the certificate of ${node} is not accepted`, [request.key], { because: 'certificate-not-accepted' }));
}

type Group = TlsKind['data']['groups'][number];

const groupNodesByVersion = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<readonly Group[]> {
    const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
    const versionAttempts = yield* together(nodes.map((node) => attempt(tlsVersionOf(ctx, node))));
    const nodesByVersion = new Map<string, string[]>();
    for (const [index, node] of nodes.entries()) {
      const versionAttempt = versionAttempts[index];
      if (versionAttempt?.kind !== 'value') continue;
      const group = nodesByVersion.get(versionAttempt.value) ?? [];
      group.push(node);
      nodesByVersion.set(versionAttempt.value, group);
    }
    return [...nodesByVersion].map(([value, group]) => ({ value, nodes: group })).toSorted((a, b) => b.nodes.length - a.nodes.length);
  },
);

/** Judges whether a node offers the same TLS version as most nodes, so that a client can connect to whichever node the balancer picks. */
export function* judgeTlsVersion(ctx: CheckContext, node: string): Judging<TestResult<TlsKind>> {
  const groups = yield* groupNodesByVersion(ctx, undefined);
  const version = yield* tlsVersionOf(ctx, node);
  const evidence = httpsNodes(ctx.cluster).map((id) => tlsRequest(toNode(id)).key);
  const nodeCount = groups.reduce((sum, { nodes }) => sum + nodes.length, 0);
  if (nodeCount < 2)
    return unknown('inconclusive', `only the TLS version of ${node} is known, so there is nothing to compare`, evidence, {
      because: 'nobody-to-compare-with',
    });
  const [largest] = groups;
  if (largest === undefined || groups.length === 1) return pass(`${nodeCount} nodes offer ${version}`, evidence, { value: version });
  const lacksMajority = largest.nodes.length * 2 <= nodeCount;
  if (!lacksMajority && version === largest.value) return pass(`${node} offers ${version}, as most nodes do`, evidence, { value: version });
  const describeGroup = (group: Group): string => `${group.value}: ${group.nodes.join(', ')}`;
  const reason = lacksMajority
    ? `the nodes differ in what they offer (${groups.map(describeGroup).join('; ')})`
    : `${node} offers ${version} where ${largest.nodes.join(', ')} offer ${largest.value}`;
  return fail('tls-differs', reason, evidence, {
    value: version,
    majority: lacksMajority ? null : largest.value,
    tie: lacksMajority,
    groups,
  });
}
