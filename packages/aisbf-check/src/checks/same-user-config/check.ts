import type { Identity } from '../../cluster-file/cluster.js';
import { TEST_ROTATION_PREFIX } from '../config-convergence/dashboard-user.js';
import type { Check, CheckContext } from '../core/check.js';
import { declarationHint } from '../core/declare.js';
import { testUserOf } from '../core/nodes.js';
import { agreementCheck } from '../scenarios/agreement/check.js';
import type { AgreementItem } from '../scenarios/agreement/items.js';
import type { AgreementKind } from '../scenarios/agreement/kind.js';

/**
 * Returns a JMESPath expression that selects the ids of the user's own entries. It excludes the global entries that an administrator also
 * sees, and test rotations (named with `MARK`) that the check `config-convergence` could not remove because a node went down.
 */
const userIdsIn = (list: string): string =>
  `sort(items(${list})[?[1].source != 'global' && !starts_with([0], '${TEST_ROTATION_PREFIX}')][0])`;
const USER_MODEL_IDS = `sort(data[?source != 'global' && !contains(id, '${TEST_ROTATION_PREFIX}')].id)`;

interface Listing {
  readonly id: string;
  readonly project: string;
  /** The column and table that store the listing. Without them, the listing is compared between the nodes. */
  readonly rows?: readonly [column: string, table: string];
}

/** The listings under a user's path. Only ids are compared, because AISBF lists no other provider field correctly (docs/internals/aisbf 1.4). */
const LISTINGS: readonly Listing[] = [
  { id: 'providers', project: userIdsIn('providers'), rows: ['provider_id', 'user_providers'] },
  { id: 'rotations', project: userIdsIn('rotations'), rows: ['rotation_id', 'user_rotations'] },
  { id: 'autoselects', project: userIdsIn('autoselects'), rows: ['autoselect_id', 'user_autoselects'] },
  { id: 'models', project: USER_MODEL_IDS },
];

function itemOf(ctx: CheckContext, { id, username = '' }: Identity, { id: item, project, rows }: Listing): AgreementItem {
  const path = item === 'models' ? 'models' : item;
  const [column, table] = rows ?? [];
  const isInDatabase = table !== undefined && ctx.cluster.mysql !== undefined && ctx.contract.requiredColumns[table] !== undefined;
  const expectation = isInDatabase
    ? {
        expect: 'rows' as const,
        sql: `SELECT c.${column} AS id FROM ${table} c JOIN users u ON u.id = c.user_id WHERE u.username = ? AND c.${column} NOT LIKE '${TEST_ROTATION_PREFIX}%'`,
      }
    : { expect: 'agree' as const };
  return {
    item: { id: item, request: `GET /api/u/{username}/${path}`, as: id, project, ...expectation },
    reader: { kind: 'identity', id },
    ...(isInDatabase ? { params: [username] } : {}),
  };
}

/** Compares each node's listings for the dedicated test user with the database, or with the other nodes if no database is declared. */
export const sameUserConfig: Check<AgreementKind> = agreementCheck({
  id: 'same-user-config',
  title: "every node lists a user's providers, rotations and autoselects as stored in the database",
  items: (ctx) => {
    // Reading a user's listings freezes what a node knows of that user until it restarts (docs/internals/aisbf 8, 12.H).
    const user = testUserOf(ctx.cluster);
    return user === undefined ? [] : LISTINGS.map((listing) => itemOf(ctx, user, listing));
  },
  none: `needs a dedicated test user, because reading a user's listings freezes that user's configuration on a node; ${declarationHint('testUser')}`,
  namesReader: true,
});
