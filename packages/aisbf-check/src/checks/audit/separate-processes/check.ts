import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { declaredWorkers, declaresSeveralWorkers } from '../../../engine/choices.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { afterAll, type Judging, type Responses } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { fail, notApplicable, notEvaluated, pass, unknown } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { ProbeResult, TestResult } from '../../../model/test-result.js';
import type { SeparateProcessesKind, Separation } from './kind.js';
import { evidenceOf, identifyNodeProcesses, maxRequestsPerNode } from './separations.js';
import { CONNECTIONS } from './workers.js';

const CHECK = 'separate-processes';

function skippedResult(responses: Responses, keys: readonly string[]): ProbeResult | undefined {
  for (const key of keys) {
    const outcome = responses.get(key)?.outcome;
    if (outcome?.kind !== 'withheld') continue;
    return notEvaluated('withheld', `not sent: ${outcome.detail}`, [key], { because: outcome.because });
  }
  return undefined;
}

/** The field `because` tells the report whether `mutates` would help. */
function unidentifiedResult(
  ctx: CheckContext,
  node: string,
  reason: string,
  evidence: readonly string[],
): TestResult<SeparateProcessesKind> {
  const couldLoginsDecide = !isEffectAllowed(ctx, 'mutates') && !declaresSeveralWorkers(ctx.cluster, node);
  return notApplicable('not-declared', reason, evidence, { because: couldLoginsDecide ? 'no-process-mark' : 'no-login-count' });
}

/** Fewer processes than declared are no failure, because an idle worker may get no connection. */
function judgeSeveralProcesses(
  ctx: CheckContext,
  node: string,
  { processes, origins, leadsTo }: Extract<Separation, { kind: 'several' }>,
  evidence: readonly string[],
): TestResult<SeparateProcessesKind> {
  const workers = declaredWorkers(ctx.cluster, node);
  const summary = `${processes} processes responded at the address of ${node}`;
  const data = { processes, origins, ...omitUndefined({ workers }) };
  if (leadsTo.length > 0)
    return fail('several-processes', `${summary}, and some look like those of ${leadsTo.join(', ')}`, evidence, { ...data, leadsTo });
  if (workers === undefined) return fail('several-processes', summary, evidence, data);
  const reason = `${summary}, and the cluster file says workers: ${workers}`;
  return processes > workers ? fail('several-processes', reason, evidence, data) : pass(reason, evidence, data);
}

function* judgeNode(ctx: CheckContext, node: string): Judging<TestResult<SeparateProcessesKind>> {
  const separation = (yield* identifyNodeProcesses(ctx, undefined)).get(node) ?? { kind: 'unseen' };
  const responses = yield* afterAll();
  const evidence = evidenceOf(ctx, responses, node, separation.kind === 'one-process' ? separation.nodes : []);
  switch (separation.kind) {
    case 'unseen':
      return (
        skippedResult(responses, evidence) ??
        unidentifiedResult(ctx, node, `the dashboard of ${node} does not respond as its release should`, evidence)
      );
    case 'alike':
      return unidentifiedResult(
        ctx,
        node,
        `${separation.nodes.join(', ')} have the same process fingerprint, as 1 in 120 pairs of separate processes does`,
        evidence,
      );
    case 'no-login':
      return separation.result;
    case 'uncounted':
      return notApplicable('not-declared', `${node} never locked a name after failed logins`, evidence, { because: 'no-login-count' });
    case 'several':
      return judgeSeveralProcesses(ctx, node, separation, evidence);
    case 'uncertain':
      return unknown('inconclusive', `${node} counted more failed logins than it was sent, and no other node shares its count`, evidence, {
        because: 'maybe-one-process',
      });
    case 'one-process': {
      const otherNodes = separation.nodes.filter((one) => one !== node).join(', ');
      const reason = separation.proven
        ? `${node} counts failed logins together with ${otherNodes}: they are one process`
        : `${node} and ${otherNodes} report the same address and list HTTP methods in the same order: they look like one process`;
      return fail('one-process', reason, evidence, { nodes: separation.nodes, origins: separation.origins, proven: separation.proven });
    }
    case 'separate':
      return pass(
        separation.by === 'mark' ? `${node} has a process fingerprint that no other node has` : `${node} counts failed logins separately`,
        evidence,
      );
  }
}

export const separateProcesses: Check<SeparateProcessesKind> = defineCheck({
  id: CHECK,
  title: 'every node is a separate process',
  layer: 'node',
  severity: 'error',
  version: 3,
  stage: () => 'audit',
  usualCost: () => [costOfReads(CONNECTIONS.usual)],
  notApplicable: (ctx) => (probedNodes(ctx.cluster).length < 2 ? 'it needs two nodes, and only one is probed' : undefined),
  needs: () => [[]],
  cells: (ctx) => probedNodes(ctx.cluster).map(({ id }) => ({ check: CHECK, node: id })),
  // Each test case needs the requests to all nodes.
  sharesCost: () => CHECK,
  worstCase: (_test, ctx) => ({ requests: probedNodes(ctx.cluster).length * maxRequestsPerNode(ctx), completions: 0 }),
  judge: ({ node = '' }, ctx) => judgeNode(ctx, node),
});
