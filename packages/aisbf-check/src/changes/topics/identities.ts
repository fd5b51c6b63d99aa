/** Detects changes between runs in what MySQL stores about the declared identities. Other users are ignored, because they change all the time. */

import { mapValues } from 'es-toolkit';
import { ownerRequest } from '../../checks/scenarios/token-owner.js';
import { inventoryOf, rowsOf } from '../sources.js';
import { compareFields, compareSets, compareSingleValue, identity, provider, route, setOf, singleSighting, type Topic } from '../topic.js';

const tokenOwners: Topic = {
  id: 'identity',
  read: (view) =>
    view.ctx.cluster.identities.flatMap((declared) => {
      const found = rowsOf(view.seen.get(ownerRequest(view.ctx, declared).key));
      if (found === undefined) return [];
      const component = identity(declared.id);
      const [row] = found;
      if (row === undefined) return { component, values: { 'token status': 'not in MySQL' } };
      const { active, ...others } = row;
      return {
        component,
        values: { ...mapValues(others, (value) => String(value ?? '')), 'token status': Number(active) === 1 ? 'active' : 'inactive' },
      };
    }),
  compare: compareFields,
};

const tiers: Topic = {
  id: 'tier',
  read(view) {
    const byUser = new Map(inventoryOf(view, 'users')?.map(({ username, tier }) => [username, String(tier ?? 'none')]));
    return view.ctx.cluster.identities.flatMap(({ id, username }) => singleSighting(identity(id), byUser.get(username)));
  },
  compare: compareSingleValue((now, was) => ({ says: `has tier ${now} (was ${was})` })),
};

/** Canary rows are temporary test rows, here from a concurrent run of this tool. */
const isCanary = (id: string): boolean => id.startsWith('aisbf-check-');

const userConfiguration: Topic = {
  id: 'user-configuration',
  read: (view) =>
    ['provider', 'rotation', 'autoselect'].flatMap((name) => {
      const all = inventoryOf(view, `user-${name}s`);
      return view.ctx.cluster.identities.flatMap(({ id, username }) => {
        if (all === undefined || username === undefined) return [];
        const ids = all.filter((row) => row['username'] === username).map((row) => String(row[`${name}_id`]));
        // The name includes the username, so that lists of different users are not compared after the cluster file changes.
        return { component: identity(id), name: `${name} ${username}`, values: setOf(ids.filter((one) => !isCanary(one))) };
      });
    }),
  compare: compareSets(
    (name) => `its own ${name.split(' ')[0]}`,
    (id, name) => [route(id), ...(name.startsWith('provider') ? [provider(id)] : [])],
  ),
};

const declaredIdentities: Topic = {
  id: 'declared-identity',
  read: ({ ctx }) =>
    ctx.cluster.identities.flatMap(({ id, kind, username }) => singleSighting(identity(id), kind === 'user' ? `user ${username}` : kind)),
  compare: compareSingleValue((now, was) => ({ says: `is ${now} in the cluster file (was ${was})` })),
};

export const identityTopics = [tokenOwners, tiers, userConfiguration, declaredIdentities];
