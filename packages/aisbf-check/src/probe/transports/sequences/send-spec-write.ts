import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { matchesStatus } from '../../../model/status-pattern.js';
import type { StepOptions } from '../../../model/step-options.js';
import { skipIfEffectForbidden } from '../../scheduler/permissions.js';
import type { Session } from '../../session.js';
import { sendCleanupUnrecorded } from '../send-cleanup.js';
import { sendHttp } from '../send-http.js';
import { CONNECTION_LOST, describeFailure } from './teardown.js';

type Cleanup = NonNullable<StepOptions['cleanup']>;

export const isSpecWrite = ({ step, effect, chat }: HttpRequest): boolean =>
  step !== undefined && chat === undefined && (effect === 'mutates' || step.cleanup !== undefined);

function isGone(outcome: Outcome, { acceptedStatuses }: Cleanup): boolean {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return false;
  return matchesStatus(outcome.answer.status, ['2xx', 404, ...acceptedStatuses]);
}

/** Sends a cleanup step, once more if the connection was lost, and records whether the test data is gone. */
async function sendCleanup(session: Session, request: HttpRequest, cleanup: Cleanup): Promise<void> {
  const first = await sendCleanupUnrecorded(session, request);
  const isConnectionLost = first.outcome.kind === 'unanswered' && CONNECTION_LOST.has(first.outcome.class);
  const { outcome, fromMs, traceparent } = isConnectionLost ? await sendCleanupUnrecorded(session, request) : first;
  const failure = isGone(outcome, cleanup) ? undefined : { why: describeFailure(outcome), removal: `${request.method} ${request.path}` };
  if (cleanup.removes !== undefined) session.specWrites.cleanedUp(cleanup.removes, failure);
  session.observe(request, outcome, fromMs, { attempt: isConnectionLost ? 2 : 1, traceparent });
}

export async function sendSpecWrite(session: Session, request: HttpRequest): Promise<void> {
  const { cleanup, writes = [] } = request.step ?? {};
  const isAllowedCleanup = cleanup !== undefined && skipIfEffectForbidden(request, session.cluster.allow) === undefined;
  if (isAllowedCleanup) return sendCleanup(session, request, cleanup);
  // An interruption must not abort a write, because the node could still store the data after the cleanup.
  session.uninterruptible.add(request.key);
  await session.specWrites.write(writes, async () => (await sendHttp(session, request)).outcome);
}
