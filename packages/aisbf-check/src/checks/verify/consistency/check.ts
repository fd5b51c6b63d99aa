import type { Check } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { agreementCheck } from '../agreement/check.js';
import { declaredItems } from '../agreement/items.js';
import type { AgreementKind } from '../agreement/kind.js';

/** The cluster file lists requests under `consistency`. This check sends each of them to every node and tests that the responses agree. */
export const consistency: Check<AgreementKind> = agreementCheck({
  id: 'consistency',
  title: 'every node responds to the declared consistency items as declared',
  items: (ctx) => declaredItems(ctx.cluster.consistency),
  // The reason that is shown if the cluster file lists no such request.
  none: missingSettingReason('consistency'),
});
