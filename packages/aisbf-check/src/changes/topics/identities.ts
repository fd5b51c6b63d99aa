/** Only the identities of the cluster file are compared, because other users change all the time. */

import { mapValues } from 'es-toolkit';
import { tokenOwnerRequest } from '../../checks/verify/identities/token-owner.js';
import { inventoryRowsOf, rowsOf } from '../../judge/sql-rows.js';
import {
  compareFields,
  compareSets,
  compareSingleValue,
  identityComponent,
  namesAsValues,
  providerComponent,
  routeComponent,
  singleSighting,
  type Topic,
} from '../topic.js';

const tokenOwners: Topic = {
  id: 'identity',
  read: (view) =>
    view.ctx.cluster.identities.flatMap((declared) => {
      const ownerRows = rowsOf(view.responses.get(tokenOwnerRequest(view.ctx, declared).key));
      if (ownerRows === undefined) return [];
      const component = identityComponent(declared.id);
      const [row] = ownerRows;
      if (row === undefined) return { component, values: { 'token status': 'not in MySQL' } };
      const { active, ...ownerColumns } = row;
      return {
        component,
        values: {
          ...mapValues(ownerColumns, (value) => String(value ?? '')),
          'token status': Number(active) === 1 ? 'active' : 'inactive',
        },
      };
    }),
  compare: compareFields,
};

const tiers: Topic = {
  id: 'tier',
  read(view) {
    const tierByUsername = new Map(inventoryRowsOf(view, 'users')?.map(({ username, tier }) => [username, String(tier ?? 'none')]));
    return view.ctx.cluster.identities.flatMap(({ id, username }) => singleSighting(identityComponent(id), tierByUsername.get(username)));
  },
  compare: compareSingleValue((now, was) => ({ says: `has tier ${now} (was ${was})` })),
};

/** True for a temporary test row, which a concurrent run of this tool may have created. */
const isTestRow = (id: string): boolean => id.startsWith('aisbf-check-');

const userConfiguration: Topic = {
  id: 'user-configuration',
  read: (view) =>
    ['provider', 'rotation', 'autoselect'].flatMap((kind) => {
      const rows = inventoryRowsOf(view, `user-${kind}s`);
      return view.ctx.cluster.identities.flatMap(({ id, username }) => {
        if (rows === undefined || username === undefined) return [];
        const ids = rows.filter((row) => row['username'] === username).map((row) => String(row[`${kind}_id`]));
        // The name includes the username, so that lists of different users are not compared after the cluster file changes.
        return {
          component: identityComponent(id),
          name: `${kind} ${username}`,
          values: namesAsValues(ids.filter((rowId) => !isTestRow(rowId))),
        };
      });
    }),
  compare: compareSets(
    (listName) => `its own ${listName.split(' ')[0]}`,
    (id, listName) => [routeComponent(id), ...(listName.startsWith('provider') ? [providerComponent(id)] : [])],
  ),
};

const declaredIdentities: Topic = {
  id: 'declared-identity',
  read: ({ ctx }) =>
    ctx.cluster.identities.flatMap(({ id, kind, username }) =>
      singleSighting(identityComponent(id), kind === 'user' ? `user ${username}` : kind),
    ),
  compare: compareSingleValue((now, was) => ({ says: `is ${now} in the cluster file (was ${was})` })),
};

export const identityTopics = [tokenOwners, tiers, userConfiguration, declaredIdentities];
