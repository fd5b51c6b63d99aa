import type { ModelRef } from '../../../contracts/contract.js';
import { modelName } from '../../../engine/probes/chat.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Caller, Traffic, Usage } from './read-traffic.js';

export interface CalledRoute {
  readonly model: ModelRef;
  /** A global route has no owner. */
  readonly owner?: string;
  /** Calls with a global token add no name. */
  readonly usernames: readonly string[];
  readonly calls: number;
}

const rotationOf = (id: string, caller: Caller | undefined): ModelRef => ({
  kind: caller?.rotations.includes(id) ? 'user-rotation' : 'rotation',
  id,
});

/** In a rotation's row, `provider_id` and `model_name` name the member that served it. */
function routeOf({ provider_id, model_name, rotation_id, autoselect_id }: Usage, caller: Caller | undefined): ModelRef {
  if (autoselect_id) return { kind: caller?.autoselects.includes(autoselect_id) ? 'user-autoselect' : 'autoselect', id: autoselect_id };
  if (rotation_id) return rotationOf(rotation_id, caller);
  if (caller?.providers.includes(provider_id)) return { kind: 'user-provider', id: provider_id };
  return { kind: 'provider', id: provider_id, model: model_name };
}

/** Returns true for a dummy row, which a node writes to test its database after an insert has failed. */
const isTestInsert = ({ provider_id, model_name }: Usage): boolean => model_name === 'test' && provider_id.startsWith('test-');

export function calledRoutes({ usage, callers }: Traffic, testUser: string | undefined): readonly CalledRoute[] {
  const routes = new Map<string, { model: ModelRef; owner?: string; usernames: string[]; calls: number }>();
  const addCalls = (model: ModelRef, caller: Caller | undefined, calls: number): void => {
    const owner = model.kind.startsWith('user-') ? caller?.username : undefined;
    const key = JSON.stringify([modelName(model), owner]);
    const route = routes.get(key) ?? { model, ...omitUndefined({ owner }), usernames: [], calls: 0 };
    route.calls += calls;
    if (caller !== undefined && !route.usernames.includes(caller.username)) route.usernames.push(caller.username);
    routes.set(key, route);
  };
  for (const row of usage) {
    const caller = row.user_id === null ? undefined : callers.get(row.user_id);
    // Rows of unknown users are skipped. Such a row could be the test user's, or belong to a route that was deleted with its user.
    const isUnknownUser = row.user_id !== null && caller === undefined;
    const isTestUser = caller !== undefined && caller.username === testUser;
    if (isUnknownUser || isTestUser || isTestInsert(row)) continue;
    addCalls(routeOf(row, caller), caller, row.calls);
    // An autoselect that chooses a rotation writes a row, and so does the rotation. The rotation's row is not a call by a client, so this
    // subtracts it. In the autoselect's row, `model_name` is the id of the rotation.
    const choseRotation = Boolean(row.autoselect_id) && row.provider_id === 'autoselect';
    if (choseRotation) addCalls(rotationOf(row.model_name, caller), caller, -row.calls);
  }
  return [...routes.values()].filter(({ calls }) => calls > 0).sort((a, b) => b.calls - a.calls);
}
