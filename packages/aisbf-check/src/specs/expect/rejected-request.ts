import { z } from 'zod';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { routedPath } from '../../contracts/inference-paths.js';
import { REJECTIONS } from '../../engine/chat/judge-chat.js';
import type { Assertion } from '../../model/spec.js';
import { type Evaluation, MET, metWithWarning } from './mismatch.js';

const chatBody = z.object({ model: z.string(), messages: z.array(z.object({ role: z.string() })) });

/** Returns the field for which a node would reject a chat with 422, whoever sends it. */
function invalidFieldOf({ path, body, rawBody }: ExchangeWithResponse['request']): string | undefined {
  if (!routedPath(path).endsWith('/chat/completions') || rawBody !== undefined) return undefined;
  const [issue] = chatBody.safeParse(body).error?.issues ?? [];
  if (issue === undefined) return undefined;
  return issue.path.length === 0 ? 'body' : issue.path.join('.');
}

/** Tests that `4xx` was met because of the caller. A wrong method, an invalid body, a missing item and a rate limit give everybody a 4xx. */
export function evaluateRejectedRequest(expected: Assertion, { request, http: { status }, reading }: ExchangeWithResponse): Evaluation {
  const isMetOnlyByClass = expected.kind === 'status' && expected.accepted.includes('4xx') && !expected.accepted.includes(status);
  if (!isMetOnlyByClass) return MET;
  if (status === 401 || status === 403) {
    const field = invalidFieldOf(request);
    if (field === undefined) return MET;
    return metWithWarning(
      `the request has no valid ${field}, so even a permitted caller gets a 4xx; correct the request, or write status: ${status} if that is meant`,
    );
  }
  const { code } = reading.meaning;
  // A node hides another user's route behind "not found". Whether that route exists is tested separately.
  const isAboutRoute = request.chat !== undefined && code !== 'model-malformed' && REJECTIONS.includes(code);
  if (isAboutRoute) return MET;
  const words = reading.words === '' ? '' : ` (${reading.words})`;
  return metWithWarning(
    `the node returned ${status}${words}, which even a permitted caller may get; correct the request, or write status: ${status} if that is meant`,
  );
}
