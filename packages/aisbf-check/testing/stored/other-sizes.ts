import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { Check } from '../../src/engine/check.js';
import type { ConvergenceResponse, Outcome } from '../../src/model/observation.js';
import { SPECS_CHECK } from '../../src/model/spec.js';
import { baseCluster } from '../checks/context.js';
import { answered } from '../checks/outcomes.js';
import { borrowed, repeatsWord, sameForSamePrompt } from './borrowed.js';
import { type Edit, http, instead, patched } from './edits.js';
import { healthy, stored } from './records.js';
import type { RerunOptions } from './rerun.js';
import { responsesIn } from './responses.js';

/** Returns true if the stored run of the healthy lab included this check. A newer check finds no responses there, and that lab has no specs. */
export const isRecorded = ({ id }: Check): boolean => id !== SPECS_CHECK && healthy().started.checks.some((check) => check.id === id);

/** Declarations that the healthy lab lacks. With them, every check has something to test. */
const extraDeclarations: Partial<Cluster> = {
  consistency: [
    { id: 'models', request: 'GET /v1/models', as: 'ops', project: 'sort(data[*].id)', expect: 'agree' },
    { id: 'version', request: 'GET /version', as: 'ops', project: 'version', expect: 'equal', value: '0.99.87' },
  ],
  ...(baseCluster.rateLimit && { rateLimit: baseCluster.rateLimit }),
};

/** Returns a stored TLS handshake whose certificates expire far in the future. */
function handshake(): Outcome {
  const { outcome } = stored('node-certificate-expires-soon@aisbf-3').observations.find(({ question }) => question.kind === 'tls') ?? {};
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'tls')
    throw new Error('Failed to find a handshake. Please name another record.');
  const chain = outcome.answer.chain.map((certificate) => ({ ...certificate, validTo: '2999-01-01T00:00:00.000Z' }));
  return { kind: 'answered', answer: { ...outcome.answer, chain } };
}

/** Each node accepts the declared number of requests, and then returns 429. */
function refusedBeyondLimit(): Edit {
  const counts = new Map<string | undefined, number>();
  const refusal = answered(429, { error: 'Too many requests', retry_after: 60 });
  return instead(
    (request) => request.kind === 'http' && request.bearer.kind === 'rate-limit',
    ({ question: { factors } }) => {
      const before = counts.get(factors.node) ?? 0;
      counts.set(factors.node, before + 1);
      return before < (extraDeclarations.rateLimit?.requests ?? 0) ? answered(400, { detail: 'Invalid config type' }) : refusal;
    },
  );
}

/** In a convergence probe, which watches a change spread, these nodes get the observations of aisbf-1. */
const convergeLikeFirstNode =
  (ids: readonly string[]): Edit =>
  ({ outcome }) => {
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence') return undefined;
    const changes: ConvergenceResponse['changes'] = outcome.answer.changes.map((change) => ({
      ...change,
      watched: change.watched.flatMap((watch) => {
        if (watch.node === undefined) return [watch];
        return watch.node === 'aisbf-1' ? ids.map((node) => ({ ...watch, node })) : [];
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

/** Each node lists the methods of its `Allow` header in a different order, as separate processes do. */
const distinctMethodOrders = (ids: readonly string[]): Edit =>
  patched(http({ method: 'HEAD' }), ({ headers }, { question }) => {
    const index = ids.indexOf(question.factors.node ?? '');
    const left = ['GET', 'POST', 'PUT', 'DELETE', 'PATCH'];
    const order = [24, 6, 2, 1, 1].flatMap((step) => left.splice(Math.floor(index / step) % left.length, 1));
    return { headers: { ...headers, allow: order.join(', ') } };
  });

/**
 * Returns the options for `rerun` that scale the stored healthy run to `count` nodes, with something to test for every check.
 * Additional nodes get the responses of aisbf-1. The edits have state, so the result serves only one rerun.
 */
export function labOf(count: number): Required<Pick<RerunOptions, 'cluster' | 'edits'>> {
  const ids = Array.from({ length: count }, (_, at) => `aisbf-${at + 1}`);
  const recorded = new Set(healthy().started.cluster.nodes.map(({ id }) => id));
  const likeFirstNode = borrowed(healthy(), (text) => text.replaceAll(/aisbf-\d+/g, (id) => (recorded.has(id) ? id : 'aisbf-1')));
  return {
    cluster: { ...extraDeclarations, nodes: ids.map((id) => ({ id, url: `https://${id}` })) },
    edits: [
      (one) => (responsesIn(healthy()).same(one.question) === undefined ? likeFirstNode(one) : undefined),
      repeatsWord,
      sameForSamePrompt(() => true),
      instead(({ kind }) => kind === 'tls', handshake),
      refusedBeyondLimit(),
      convergeLikeFirstNode(ids),
      servedInTurn(ids),
      distinctMethodOrders(ids),
    ],
  };
}
