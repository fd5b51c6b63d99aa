import type { Check } from '../../../engine/check.js';
import { attempt } from '../../../engine/judging.js';
import { agreementCheck } from '../agreement/check.js';
import { builtInItems } from '../agreement/items.js';
import type { AgreementKind } from '../agreement/kind.js';
import { readRotationsListedEmpty } from './empty-rotations.js';

const baseCheck = agreementCheck({
  id: 'same-inventory',
  title: 'every node has the same providers, rotations, autoselects, models and version',
  items: (ctx) => builtInItems(ctx.contract),
  noItemsReason: 'this AISBF release has no listings to compare',
});

export const sameInventory: Check<AgreementKind> = {
  ...baseCheck,
  *judge(testCase, ctx) {
    const result = yield* baseCheck.judge(testCase, ctx);
    // These extra reads give the diagnosis details about empty rotations, and do not change the result.
    if (testCase.part === 'rotations' && testCase.node !== undefined) yield* attempt(readRotationsListedEmpty(ctx, testCase.node));
    return result;
  },
};
