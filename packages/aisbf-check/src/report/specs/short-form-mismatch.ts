import { exchangeOf, hasResponse } from '../../contracts/exchange.js';
import { dataString } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import { evaluateTime, type Mismatch, mismatch } from '../../specs/expect/mismatch.js';
import { evaluateStatusOf, incompleteResponse } from '../../specs/expect/status.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { hasSpecResult } from './spec-cases.js';

function unmetExpectation(judged: JudgedCase): Mismatch | undefined {
  const { unmet, expected, max, ms, tokens } = judged.result.data;
  const received = dataString(judged, 'received') ?? '';
  if (unmet === 'content') return mismatch(`the content to match ${expected}`, received);
  if (unmet === 'schema') return mismatch(`a response of the schema ${expected}`, received);
  if (typeof max !== 'number') return undefined;
  if (typeof tokens === 'number') return mismatch(`at most ${max} tokens`, String(tokens));
  const time = typeof ms === 'number' ? evaluateTime('a response', ms, max) : undefined;
  return time?.kind === 'mismatch' ? time : undefined;
}

function wrongResponse({ test, result }: JudgedCase, { responses, ctx }: RunView): Mismatch | undefined {
  const observation = responses.get(result.evidence[0] ?? '');
  if (observation?.question.kind !== 'http') return undefined;
  const { question, outcome } = observation;
  if (outcome.kind === 'unanswered') return mismatch('a response', `none (${failureText(outcome.class)})`);
  const exchange = exchangeOf(question, observation);
  if (!hasResponse(exchange)) return undefined;
  const status = ctx.cluster.routes.find(({ id }) => id === test.route)?.expect.status ?? 200;
  const evaluation = evaluateStatusOf({ kind: 'status', accepted: [status] }, exchange);
  return evaluation.kind === 'mismatch' ? evaluation : incompleteResponse(exchange);
}

/** Words a failed entry of `routes` as a spec would. Returns undefined if only the result's own reason can say it. */
export function shortFormMismatch(judged: JudgedCase, view: RunView): Mismatch | undefined {
  const isShortForm = !hasSpecResult(judged) && declaredSpecNameOf(view.ctx.cluster, judged.test) !== undefined;
  if (!isShortForm || judged.result.status !== 'fail') return undefined;
  return unmetExpectation(judged) ?? wrongResponse(judged, view);
}

/** Returns the sentence that reports show for a test that did not pass. */
export function reasonOf(judged: JudgedCase, view: RunView): string {
  const found = shortFormMismatch(judged, view);
  return found === undefined ? judged.result.reason : `expected ${found.expected}, got ${found.received}`;
}
