import type { Cluster } from '../../cluster-file/cluster.js';
import { declaredModels } from '../../engine/chat/members.js';
import { type Check, defineCheck } from '../../engine/check.js';
import { afterAll, attempt, observeAll, together } from '../../engine/judging.js';
import { mayLock } from '../../engine/node-release.js';
import { globalIdentities, probedNodes } from '../../engine/nodes.js';
import { pass } from '../../engine/results.js';
import { howToReadSwitches, readSwitches, switchesOn } from '../../engine/rotation-switches.js';
import type { RunView } from '../../judge/run-view.js';
import { loginPageRequests } from '../../runner/detect-contract.js';
import type { Complaint } from './complaint.js';

const TITLE = 'members of routes';

/** Sends what a gate sends to learn each node's release, and who is disabled. `memberComplaints` judges the responses. */
export const switchesCheck: Check = defineCheck({
  id: 'switches',
  title: TITLE,
  severity: 'warning',
  layer: 'node',
  version: 1,
  needs: () => [[]],
  notApplicable: () => undefined,
  cells: () => [{ check: 'switches' }],
  worstCase: (_test, { cluster }) => ({ requests: cluster.nodes.length * (cluster.identities.length + 2), completions: 0 }),
  *judge(_test, ctx) {
    yield* observeAll(loginPageRequests(ctx.cluster, yield* afterAll()));
    yield* together(probedNodes(ctx.cluster).map(({ id }) => attempt(readSwitches(ctx, id))));
    return pass(TITLE, []);
  },
});

/** Says before the first gate whether that gate may call global routes. */
export function memberComplaints({ ctx, responses, cases }: RunView, { allow, isLab }: Cluster): readonly Complaint[] {
  const isDown = (node: string): boolean => cases.some(({ test, result }) => test.node === node && result.code === 'no-answer');
  const locking = probedNodes(ctx.cluster).filter(({ id }) => mayLock(ctx, responses, id) && !isDown(id));
  if (locking.length === 0) return [];
  const unread = locking.filter(({ id }) => switchesOn(ctx, responses, id).kind !== 'read').map(({ id }) => id);
  if (unread.length === 0) return [{ title: TITLE, state: 'ok', detail: 'a run can read who is disabled' }];
  const callsGlobalRoute = declaredModels(ctx).some(({ kind }) => kind === 'rotation' || kind === 'autoselect');
  const where = globalIdentities(ctx.cluster).length > 0 && unread.length < locking.length ? ` on ${unread.join(', ')}` : '';
  return [
    {
      title: TITLE,
      state: callsGlobalRoute && !allow.includes('harm') && !isLab ? 'problem' : 'note',
      detail: `a gate calls no global route${where}, because it could lock a provider: ${howToReadSwitches(ctx)}`,
    },
  ];
}
