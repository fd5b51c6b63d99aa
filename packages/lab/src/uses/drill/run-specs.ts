import { allChecks, type Cluster, droppedPartOf, type JudgedCase, type RunRecord, type RunView, runChecks } from 'aisbf-check/runs';
import { omit } from 'es-toolkit';
import { z } from 'zod';
import { omitUndefined } from '../../support/omit-undefined.js';
import { isStreamed, type Spec } from './drill-specs.js';
import { type Outcome, type SentChat, worstOf } from './report.js';

/** The outcome of each spec, by its name. */
export type Outcomes = ReadonlyMap<string, Outcome>;

/** Chats that are sent together wait for each other, so their times mean nothing. */
export const untimed = (outcomes: Outcomes): Outcomes =>
  new Map([...outcomes].map(([name, outcome]) => [name, omit(outcome, ['latencyMs'])]));

const chatBody = z.object({ model: z.string(), messages: z.array(z.unknown()) });
const numberIn = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);

function chatOf({ test, result }: JudgedCase, { started, observations }: RunRecord): SentChat | undefined {
  const identity = started.cluster.identities.find(({ id }) => id === test.identity);
  const request = observations.find(({ question }) => question.key === result.evidence[0])?.question;
  if (request?.kind !== 'http' || identity === undefined) return undefined;
  const body = chatBody.safeParse(request.body).data;
  return body && { path: request.path, model: body.model, identity: identity.id, tokenVariable: identity.token.name };
}

function outcomeOf(judged: JudgedCase, view: RunView): Outcome {
  const { status, code, reason, data } = judged.result;
  const measured = {
    reason,
    ...omitUndefined({ httpStatus: numberIn(data.status), latencyMs: numberIn(data['latencyMs']), chat: chatOf(judged, view.record) }),
  };
  if (status !== 'fail') return { ...measured, status: status === 'pass' ? 'pass' : 'unknown' };
  if (code === 'no-answer') return { ...measured, status, failure: 'no-answer' };
  if (code !== 'unmet-expectation') return { ...measured, status, failure: 'error' };
  return { ...measured, status, failure: 'expectation', ...omitUndefined({ dropped: droppedPartOf(view, [judged]) }) };
}

/** Runs specs against the lab's cluster, and returns the worst outcome of each. */
export async function runSpecs(labCluster: Cluster, specs: readonly Spec[], signal: AbortSignal | undefined): Promise<Outcomes> {
  if (specs.length === 0) return new Map();
  const cluster = { ...omit(labCluster, ['budget', 'require']), specs, routes: [], shortForms: [] };
  const checks = allChecks.filter(({ id }) => id === 'specs');
  const { view } = await runChecks({ cluster, checks, allow: ['harm'], disambiguate: false, signal });
  signal?.throwIfAborted();
  return new Map(
    specs.map((spec) => {
      const outcomes = view.cases.filter(({ test }) => test.part === spec.name).map((judged) => outcomeOf(judged, view));
      return [spec.name, { ...worstOf(outcomes), streamed: isStreamed(spec) }];
    }),
  );
}
