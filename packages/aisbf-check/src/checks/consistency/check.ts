import type { Check } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import { agreementCheck } from '../scenarios/agreement/check.js';
import { declaredItems } from '../scenarios/agreement/items.js';
import type { AgreementKind } from '../scenarios/agreement/kind.js';

/** Sends each request under `consistency` in the cluster file to every node, and compares the responses as that entry declares. */
export const consistency: Check<AgreementKind> = agreementCheck({
  id: 'consistency',
  title: 'every node responds to the declared consistency items as declared',
  items: (ctx) => declaredItems(ctx.cluster.consistency),
  none: noneDeclared('consistency'),
});
