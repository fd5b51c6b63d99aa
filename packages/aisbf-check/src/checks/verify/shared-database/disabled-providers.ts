import { uniq } from 'es-toolkit';
import { disabledByHandRequest, globallyDisabledIn } from '../../../engine/chat/disabled-providers.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import type { Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { sqlResponseOf } from '../../../engine/outcomes.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { callableProvidersCost, type NodeProviders, readCallableProviders } from './callable-providers.js';
import type { DatabaseResult } from './kind.js';

/** MySQL is read before the nodes, and again before a failure is reported. */
const MYSQL_READS = 2;

export function disabledProvidersCost(ctx: CheckContext): Cost {
  const { requests, completions } = callableProvidersCost(ctx);
  return { requests: MYSQL_READS + requests, completions };
}

/**
 * Decides whether any node would call a provider that MySQL lists as disabled. The dashboard stores that setting in MySQL, but a node
 * first reads a copy in its cache, where it is kept for 10 years.
 *
 * @example MySQL lists `beta` as disabled, and `aisbf-3` still reports it as available. The result is `disabled-ignored`, with
 * `ignoredBy: { beta: ['aisbf-3'] }`.
 */
export function* judgeDisabledProviders(ctx: CheckContext): Judging<DatabaseResult> {
  const { value: disabled, evidence } = yield* readDisabledProviders(ctx);
  if (disabled.length === 0) return pass('MySQL disables no provider that a node could go on calling', evidence);
  // Nodes that did not show which providers they call are omitted.
  const nodes = yield* readCallableProviders(ctx, disabled);
  if (nodes.length === 0)
    return notApplicable('inconclusive', 'no node showed whether it calls disabled providers; add a global token', evidence);
  const called = disabled.filter((provider) => nodesThatCall(provider, nodes).length > 0);
  const ignored = yield* keepStillDisabled(ctx, called);
  if (ignored.length === 0) return pass('no node calls a provider that MySQL lists as disabled', evidence);
  return ignoredProvidersFailure(ignored, nodes, evidence);
}

const nodesThatCall = (provider: string, nodes: readonly NodeProviders[]): readonly NodeProviders[] =>
  nodes.filter(({ callable }) => callable.includes(provider));

/** Reads MySQL again, because somebody may have enabled one of these providers during the run. */
function* keepStillDisabled(ctx: CheckContext, providers: readonly string[]): Judging<readonly string[]> {
  if (providers.length === 0) return [];
  const { value: disabledNow } = yield* readDisabledProviders(ctx, 'again');
  return providers.filter((provider) => disabledNow.includes(provider));
}

/**
 * Returns the providers that an operator has disabled for all users. If the rows cannot be read, this test case ends as not applicable,
 * because another one (`schema`) reports that error.
 *
 * @param label makes the query a new probe, because equal probes are sent only once
 */
function* readDisabledProviders(ctx: CheckContext, label?: string): Judging<Reading<readonly string[]>> {
  const unreadable = notApplicable('inconclusive', 'the disabled providers cannot be read from MySQL');
  const query = disabledByHandRequest(ctx, label) ?? end(unreadable);
  const { outcome } = yield* observe(query);
  const { rows } = sqlResponseOf(outcome) ?? end(unreadable);
  return { value: globallyDisabledIn(rows), evidence: [query.key] };
}

function ignoredProvidersFailure(
  ignored: readonly string[],
  nodes: readonly NodeProviders[],
  mysqlEvidence: readonly string[],
): DatabaseResult {
  const faulty = uniq(ignored.flatMap((provider) => nodesThatCall(provider, nodes)));
  const faultyNodes = namesOf(faulty);
  const ignoredBy = Object.fromEntries(ignored.map((provider) => [provider, namesOf(nodesThatCall(provider, nodes))]));
  const nodeEvidence = faulty.flatMap(({ evidence }) => evidence);
  const reason = `MySQL lists ${ignored.join(', ')} as disabled, which has no effect on ${faultyNodes.join(', ')}`;
  return fail('disabled-ignored', reason, [...nodeEvidence, ...mysqlEvidence], { faultyNodes, ignoredBy });
}

const namesOf = (nodes: readonly NodeProviders[]): readonly string[] => nodes.map(({ node }) => node);
