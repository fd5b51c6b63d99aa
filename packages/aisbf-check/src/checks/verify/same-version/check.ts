import type { Check, CheckContext } from '../../../engine/check.js';
import { endpointReadCost } from '../../cost-estimates.js';
import { agreementCheck } from '../agreement/check.js';
import type { AgreementItem } from '../agreement/items.js';
import type { AgreementKind } from '../agreement/kind.js';

function versionItem({ cluster, contract }: CheckContext): AgreementItem {
  const { path } = contract.endpoints.version;
  const expectation = cluster.release === undefined ? { expect: 'agree' as const } : { expect: 'equal' as const, value: cluster.release };
  return {
    item: { id: 'version', path, project: 'version', ...expectation },
    reader: { kind: 'global' },
    endpoint: 'version',
  };
}

/** Compares each node's version with the release in the cluster file, or with the other nodes if the file declares none. */
export const sameVersion: Check<AgreementKind> = {
  ...agreementCheck({
    id: 'same-version',
    title: 'every node runs the declared release, or that of the majority',
    items: (ctx) => [versionItem(ctx)],
    noItemsReason: 'the contract has no version to compare',
  }),
  usualCost: endpointReadCost,
};
