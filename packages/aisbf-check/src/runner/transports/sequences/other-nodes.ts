import { classifyLoginResponse } from '../../../contracts/dashboard.js';
import { responseView } from '../../../contracts/http-response.js';
import { loginRequest } from '../../../engine/probes/dashboard.js';
import { toNode } from '../../../engine/probes/http.js';
import { destinationName } from '../../../model/key.js';
import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { Session } from '../../session.js';
import { knownFailure } from '../../targets/unreachable-targets.js';
import { sendCleanupUnrecorded } from '../send-cleanup.js';

async function logIn(session: Session, login: HttpRequest): Promise<boolean> {
  const { outcome } = await sendCleanupUnrecorded(session, login);
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return false;
  return classifyLoginResponse(responseView(outcome.answer), outcome.answer.headers['location']) === 'logged-in';
}

/** Returns the request for another node, or undefined if that node is down or refuses the dashboard login. */
async function redirected(session: Session, request: HttpRequest, node: string): Promise<HttpRequest | undefined> {
  const moved = { ...request, to: toNode(node) };
  if (knownFailure(session.ledgers, moved) !== undefined) return undefined;
  if (request.jar === undefined) return moved;
  const account = session.cluster.dashboards?.find(({ id }) => id === request.factors.identity);
  if (account === undefined || session.context === undefined) return undefined;
  const jar = `${account.id}'s cleanup session on ${node}`;
  // A login is tried once, because 10 failures lock the account.
  const isLoggedIn = session.cleanupLogins.get(jar) ?? logIn(session, { ...loginRequest(session.context, node, account), jar });
  session.cleanupLogins.set(jar, isLoggedIn);
  return (await isLoggedIn) ? { ...moved, jar } : undefined;
}

/**
 * Sends a failed cleanup request to one other node after another, and returns whether one removed the data.
 * These requests are not recorded, so the failure of the first node still counts.
 */
export async function cleanUpThroughOtherNodes(
  session: Session,
  request: HttpRequest,
  isRemoved: (outcome: Outcome) => boolean | Promise<boolean>,
): Promise<boolean> {
  if (request.to.kind === 'neighbour') return false;
  for (const { id } of session.cluster.nodes) {
    const moved = id === destinationName(request.to) ? undefined : await redirected(session, request, id);
    if (moved !== undefined && (await isRemoved((await sendCleanupUnrecorded(session, moved)).outcome))) return true;
  }
  return false;
}
