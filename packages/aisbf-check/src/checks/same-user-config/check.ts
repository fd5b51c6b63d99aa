import type { Identity } from '../../cluster-file/cluster.js';
import { MARK } from '../config-convergence/person.js';
import type { Check, CheckContext } from '../core/check.js';
import { toDeclare } from '../core/declare.js';
import { testUserOf } from '../core/nodes.js';
import { agreementCheck } from '../scenarios/agreement/check.js';
import type { AgreementItem } from '../scenarios/agreement/items.js';
import type { AgreementKind } from '../scenarios/agreement/kind.js';

/*
 * What a user of role admin sees of everybody's is no configuration of that user's, and a rotation that `config-convergence` could not remove,
 * since a node went down meanwhile, is nobody's.
 */
const own = (list: string): string => `sort(items(${list})[?[1].source != 'global' && !starts_with([0], '${MARK}')][0])`;
const ownModels = `sort(data[?source != 'global' && !contains(id, '${MARK}')].id)`;

interface Listing {
  readonly id: string;
  readonly project: string;
  /** Column and table of the rows behind it; left out: it is compared among the nodes. */
  readonly rows?: readonly [column: string, table: string];
}

/** Listings below a user's own path, each of ids only: of providers the release lists nothing else that is true (docs/internals/aisbf 1.4). */
const LISTINGS: readonly Listing[] = [
  { id: 'providers', project: own('providers'), rows: ['provider_id', 'user_providers'] },
  { id: 'rotations', project: own('rotations'), rows: ['rotation_id', 'user_rotations'] },
  { id: 'autoselects', project: own('autoselects'), rows: ['autoselect_id', 'user_autoselects'] },
  { id: 'models', project: ownModels },
];

function itemOf(ctx: CheckContext, { id, username = '' }: Identity, { id: item, project, rows }: Listing): AgreementItem {
  const path = item === 'models' ? 'models' : item;
  const [column, table] = rows ?? [];
  const isHeld = table !== undefined && ctx.cluster.mysql !== undefined && ctx.contract.requiredColumns[table] !== undefined;
  const compared = isHeld
    ? {
        expect: 'rows' as const,
        sql: `SELECT c.${column} AS id FROM ${table} c JOIN users u ON u.id = c.user_id WHERE u.username = ? AND c.${column} NOT LIKE '${MARK}%'`,
      }
    : { expect: 'agree' as const };
  return {
    item: { id: item, request: `GET /api/u/{username}/${path}`, as: id, project, ...compared },
    reader: { kind: 'identity', id },
    ...(isHeld ? { params: [username] } : {}),
  };
}

export const sameUserConfig: Check<AgreementKind> = agreementCheck({
  id: 'same-user-config',
  title: "every node lists a user's providers, rotations and autoselects as stored in the database",
  items: (ctx) => {
    // Reading a user's listings freezes what a node knows of that user until it restarts (docs/internals/aisbf 8, 12.H).
    const user = testUserOf(ctx.cluster);
    return user === undefined ? [] : LISTINGS.map((listing) => itemOf(ctx, user, listing));
  },
  none: `needs a dedicated test user, because reading a user's listings freezes that user's configuration on a node; ${toDeclare('testUser')}`,
  namesReader: true,
});
