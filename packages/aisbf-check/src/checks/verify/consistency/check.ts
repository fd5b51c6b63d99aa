import type { Check } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { agreementCheck } from '../agreement/check.js';
import { declaredItems } from '../agreement/items.js';
import type { AgreementKind } from '../agreement/kind.js';

export const consistency: Check<AgreementKind> = agreementCheck({
  id: 'consistency',
  title: 'every node responds to the declared consistency items as declared',
  items: (ctx) => declaredItems(ctx.cluster.consistency),
  noItemsReason: missingSettingReason('consistency'),
});
