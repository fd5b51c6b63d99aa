import type { Check } from '../../src/checks/core/check.js';
import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { ConvergenceResponse, Outcome } from '../../src/model/observation.js';
import { baseCluster } from '../checks/context.js';
import { answered } from '../checks/outcomes.js';
import { borrowed, repeatsWord, sameForSamePrompt } from './borrowed.js';
import { type Edit, http, instead, patched } from './edits.js';
import { healthy, stored } from './records.js';
import type { RerunOptions } from './rerun.js';
import { responsesIn } from './responses.js';

/** Whether the healthy lab was recorded with that check. A later check finds none of its own probes there. */
export const isRecorded = ({ id }: Check): boolean => healthy().started.checks.some((check) => check.id === id);

/** What the healthy lab does not declare, so that its checks have a subject too. */
const furtherSubjects: Partial<Cluster> = {
  consistency: [
    { id: 'models', request: 'GET /v1/models', as: 'ops', project: 'sort(data[*].id)', expect: 'agree' },
    { id: 'version', request: 'GET /version', as: 'ops', project: 'version', expect: 'equal', value: '0.99.87' },
  ],
  ...(baseCluster.rateLimit && { rateLimit: baseCluster.rateLimit }),
};

/** A handshake with a certificate that outlasts every recording. */
function handshake(): Outcome {
  const { outcome } = stored('node-certificate-expires-soon@aisbf-3').observations.find(({ question }) => question.kind === 'tls') ?? {};
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'tls')
    throw new Error('Failed to find a handshake. Please name another record.');
  const chain = outcome.answer.chain.map((certificate) => ({ ...certificate, validTo: '2999-01-01T00:00:00.000Z' }));
  return { kind: 'answered', answer: { ...outcome.answer, chain } };
}

/** A client gets as many responses from a node as are declared. */
function refusedBeyondLimit(): Edit {
  const counts = new Map<string | undefined, number>();
  const refusal = answered(429, { error: 'Too many requests', retry_after: 60 });
  return instead(
    (request) => request.kind === 'http' && request.bearer.kind === 'rate-limit',
    ({ question: { factors } }) => {
      const before = counts.get(factors.node) ?? 0;
      counts.set(factors.node, before + 1);
      return before < (furtherSubjects.rateLimit?.requests ?? 0) ? answered(400, { detail: 'Invalid config type' }) : refusal;
    },
  );
}

/** In a series of changes, these nodes show what aisbf-1 showed. */
const watching =
  (ids: readonly string[]): Edit =>
  ({ outcome }) => {
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence') return undefined;
    const changes: ConvergenceResponse['changes'] = outcome.answer.changes.map((change) => ({
      ...change,
      watched: change.watched.flatMap((one) => {
        if (one.node === undefined) return [one];
        return one.node === 'aisbf-1' ? ids.map((node) => ({ ...one, node })) : [];
      }),
    }));
    return { outcome: { kind: 'answered', answer: { ...outcome.answer, changes } } };
  };

/** The balancer's header names these nodes in turn. */
function servedInTurn(ids: readonly string[]): Edit {
  let turn = 0;
  return patched(http({ balancer: true }), () => {
    const node = ids[turn++ % ids.length] ?? '';
    return { servedBy: { raw: node, node } };
  });
}

/** Each node lists the methods in an order of its own, as separate processes do. */
const ownOrders = (ids: readonly string[]): Edit =>
  patched(http({ method: 'HEAD' }), ({ headers }, { question }) => {
    const index = ids.indexOf(question.factors.node ?? '');
    const left = ['GET', 'POST', 'PUT', 'DELETE', 'PATCH'];
    const order = [24, 6, 2, 1, 1].flatMap((step) => left.splice(Math.floor(index / step) % left.length, 1));
    return { headers: { ...headers, allow: order.join(', ') } };
  });

/**
 * The healthy lab with so many nodes, and with a subject for every check. Further nodes get the stored responses of aisbf-1. The edits count,
 * so the result serves one rerun.
 */
export function labOf(count: number): Required<Pick<RerunOptions, 'cluster' | 'edits'>> {
  const ids = Array.from({ length: count }, (_, at) => `aisbf-${at + 1}`);
  const recorded = new Set(healthy().started.cluster.nodes.map(({ id }) => id));
  const ofFirst = borrowed(healthy(), (text) => text.replaceAll(/aisbf-\d+/g, (id) => (recorded.has(id) ? id : 'aisbf-1')));
  return {
    cluster: { ...furtherSubjects, nodes: ids.map((id) => ({ id, url: `https://${id}` })) },
    edits: [
      (one) => (responsesIn(healthy()).same(one.question) === undefined ? ofFirst(one) : undefined),
      repeatsWord,
      sameForSamePrompt(() => true),
      instead(({ kind }) => kind === 'tls', handshake),
      refusedBeyondLimit(),
      watching(ids),
      servedInTurn(ids),
      ownOrders(ids),
    ],
  };
}
