import type { CheckContext } from '../../engine/check.js';
import { type Judging, observeAll, together } from '../../engine/judging.js';
import { isGuardedAgainstLocks } from '../../engine/node-release.js';
import { probedNodes } from '../../engine/nodes.js';
import { keyedProvidersOn } from '../../engine/provider-settings.js';
import { healthRequests } from '../detect-contract.js';
import { sendBatch } from '../scheduler/send-batch.js';
import type { Session } from '../session.js';
import { firstHealthOf } from './own-locks.js';

function* readNode(ctx: CheckContext, node: string): Judging<void> {
  yield* observeAll(healthRequests(ctx.cluster, node));
  yield* keyedProvidersOn(ctx, node);
}

/** Reads which providers each node has locked, and which a direct chat could lock. That counts even if the run does not test the node. */
export async function readLocks(session: Session, ctx: CheckContext): Promise<void> {
  const { cluster, responses } = session;
  const isSilent = (node: string): boolean => firstHealthOf(session, node).some(({ outcome }) => outcome.kind === 'unanswered');
  const nodes = probedNodes(cluster).filter(
    ({ id }) => cluster.allow.includes('spends') && isGuardedAgainstLocks(ctx, responses, id) && !isSilent(id),
  );
  const reading = together(nodes.map(({ id }) => readNode(ctx, id)));
  for (let step = reading.next(); step.done !== true; step = reading.next(responses))
    await sendBatch(
      session,
      step.value.filter(({ key }) => !responses.has(key)),
    );
}
