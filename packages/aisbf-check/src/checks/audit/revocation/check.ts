import { type Check, defineCheck } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import { convergenceWindowMs, whyChangesAreForbidden } from '../../../engine/convergence.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { mutatesNotAllowed, needMissing, unknown } from '../../../engine/results.js';
import { maxPollsWithin } from '../../../engine/retries.js';
import { readsIfChangesAllowed } from '../../cost-estimates.js';
import { settingMissingForCanary } from '../../verify/shared-database/canary-row.js';
import { type ChangeName, changeNames, changeTokenAndPollNodes } from '../../verify/shared-database/token-lifecycle.js';
import { type ChangeKind, type ChangeRules, judgeChanges } from '../config-convergence/changes.js';

const CHECK = 'revocation';

const tokenChangeRules: ChangeRules = {
  expectations: {
    added: 'know a new token',
    'switched-off': 'reject a disabled token',
    'switched-on': 'know a token that was switched on again',
    deleted: 'reject a deleted token',
  } satisfies Record<ChangeName, string>,
  judgeUnexpected: ({ node, ask }, status) =>
    status >= 200 && status < 300
      ? unknown('inconclusive', `authentication is disabled on ${node}, so the probe proves nothing`, [ask.key], {
          because: 'authentication-off',
          status,
        })
      : undefined,
};

/** Adds, disables, enables and deletes a temporary ("canary") token in the database, and checks that every node follows each change in time. */
export const revocation: Check<ChangeKind> = defineCheck({
  id: CHECK,
  title: 'every node knows a new token, and refuses a revoked one, within the declared time',
  layer: 'auth',
  severity: 'critical',
  version: 2,
  stage: () => 'audit',
  // A test token is changed 4 times, and is tried after each change.
  usualCost: readsIfChangesAllowed(4),
  notApplicable(ctx) {
    if (isAuthenticationOff(ctx.cluster)) return AUTHENTICATION_OFF;
    const missing = settingMissingForCanary(ctx);
    if (missing !== undefined) return missingSettingReason(missing);
    return probedNodes(ctx.cluster).length === 0 ? 'every node is drained' : whyChangesAreForbidden(ctx);
  },
  needs: () => [['mutates']],
  // The token is changed only once for all nodes.
  cells: (ctx) => probedNodes(ctx.cluster).map(({ id }) => ({ check: CHECK, node: id })),
  sharesCost: () => 'series',
  worstCase: (_test, ctx) => ({
    requests: probedNodes(ctx.cluster).length * changeNames.length * maxPollsWithin(convergenceWindowMs(ctx)),
    completions: 0,
  }),
  *judge({ node = '' }, ctx) {
    if (!isEffectAllowed(ctx, 'mutates')) return mutatesNotAllowed('this check adds and removes a token in the database');
    const changesProbe = yield* changeTokenAndPollNodes(ctx, changeNames);
    if (changesProbe === undefined) return needMissing('a user', 'the dedicated test user is not in the declared database');
    return yield* judgeChanges(changesProbe, node, tokenChangeRules);
  },
});
