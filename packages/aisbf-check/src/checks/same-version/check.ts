import type { Check, CheckContext } from '../core/check.js';
import { agreementCheck } from '../scenarios/agreement/check.js';
import type { AgreementItem } from '../scenarios/agreement/items.js';
import type { AgreementKind } from '../scenarios/agreement/kind.js';

/** Compares `GET /version` with the release in the cluster file, or between the nodes if the file declares none. */
function versionItem({ cluster, contract }: CheckContext): AgreementItem {
  const { method, path } = contract.endpoints.version;
  const declared = cluster.release === undefined ? { expect: 'agree' as const } : { expect: 'equal' as const, value: cluster.release };
  return {
    item: { id: 'version', request: `${method} ${path}`, project: 'version', ...declared },
    reader: { kind: 'global' },
    endpoint: 'version',
  };
}

export const sameVersion: Check<AgreementKind> = agreementCheck({
  id: 'same-version',
  title: 'every node runs the declared release, or that of the majority',
  items: (ctx) => [versionItem(ctx)],
  none: 'the contract has no version to compare',
});
