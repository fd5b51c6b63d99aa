import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { isGatewayStatus, matchesStatus } from '../../../model/status-pattern.js';
import type { StepOptions } from '../../../model/step-options.js';
import { skipIfEffectForbidden } from '../../scheduler/permissions.js';
import type { Session } from '../../session.js';
import { sendCleanupUnrecorded } from '../send-cleanup.js';
import { sendHttp } from '../send-http.js';
import { cleanUpThroughOtherNodes } from './other-nodes.js';
import { CONNECTION_LOST, describeFailure } from './teardown.js';

type Cleanup = NonNullable<StepOptions['cleanup']>;

export const isSpecWrite = ({ step, effect, chat }: HttpRequest): boolean =>
  step !== undefined && chat === undefined && (effect === 'mutates' || step.cleanup !== undefined);

const statusOf = (outcome: Outcome): number | undefined =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.status : undefined;

const isGone = (status: number | undefined, { acceptedStatuses }: Cleanup): boolean =>
  status !== undefined && matchesStatus(status, ['2xx', 404, ...acceptedStatuses]);

async function isRemoved(session: Session, request: HttpRequest, outcome: Outcome, cleanup: Cleanup): Promise<boolean> {
  const status = statusOf(outcome);
  if (isGone(status, cleanup)) return true;
  const isTargetGone = status === undefined || isGatewayStatus(status);
  if (!isTargetGone) return false;
  // A 404 of another node proves nothing, because that node may not see the data.
  return cleanUpThroughOtherNodes(session, request, (other) => isGone(statusOf(other), cleanup) && statusOf(other) !== 404);
}

/** Sends a cleanup step, once more if the connection was lost, and records whether the test data is gone. */
async function sendCleanup(session: Session, request: HttpRequest, cleanup: Cleanup): Promise<void> {
  const first = await sendCleanupUnrecorded(session, request);
  const isConnectionLost = first.outcome.kind === 'unanswered' && CONNECTION_LOST.has(first.outcome.class);
  const { outcome, fromMs, traceparent } = isConnectionLost ? await sendCleanupUnrecorded(session, request) : first;
  const doneMs = session.now();
  if (cleanup.removes !== undefined && session.specWrites.has(cleanup.removes)) {
    const failure = { why: describeFailure(outcome), removal: `${request.method} ${request.path}` };
    session.specWrites.cleanedUp(cleanup.removes, (await isRemoved(session, request, outcome, cleanup)) ? undefined : failure);
  }
  session.observe(request, outcome, fromMs, { attempt: isConnectionLost ? 2 : 1, traceparent, doneMs });
}

export async function sendSpecWrite(session: Session, request: HttpRequest): Promise<void> {
  const { cleanup, writes = [] } = request.step ?? {};
  const isAllowedCleanup = cleanup !== undefined && skipIfEffectForbidden(request, session.cluster.allow) === undefined;
  if (isAllowedCleanup) return sendCleanup(session, request, cleanup);
  // An interruption must not abort a write, because the node could still store the data after the cleanup.
  session.uninterruptible.add(request.key);
  await session.specWrites.write(writes, async () => (await sendHttp(session, request)).outcome);
}
