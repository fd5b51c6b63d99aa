import type { Hono } from 'hono';
import { z } from 'zod';
import type { UserConfigKind } from './database.js';
import { messageOf } from './http-error.js';
import type { FakeNode } from './node.js';
import type { Env, NodeContext } from './node-context.js';
import type { SessionData } from './session-cookie.js';

const KINDS: readonly UserConfigKind[] = ['provider', 'rotation', 'autoselect'];

const response = (status: number, error?: string): Response =>
  Response.json(error === undefined ? { success: true } : { success: false, error }, { status, headers: { vary: 'Cookie' } });

/** Returns the id of the logged-in user, or an error response. The account in aisbf.json saves to files, which the fake does not support. */
function userOf(session: SessionData | undefined): number | Response {
  if (session === undefined) return response(401, 'Not authenticated');
  const { user_id: userId } = session;
  return typeof userId === 'number' ? userId : response(501, 'The fake saves for users of the database only');
}

async function save(node: FakeNode, c: NodeContext, kind: UserConfigKind, userId: number): Promise<Response> {
  const body = z.looseObject({ [`${kind}_id`]: z.string().catch(''), config: z.unknown() }).parse(await c.req.json());
  const id = z.string().parse(body[`${kind}_id`]);
  if (id === '') return response(400, `${kind}_id required`);
  await node.database.saveUserConfig(kind, userId, id, body['config'] ?? {});
  return response(200);
}

/** Like the release, reports any error as a JSON response with status 500. */
const guarded = (work: () => Promise<Response>): Promise<Response> => work().catch((error: unknown) => response(500, messageOf(error)));

/** Adds the dashboard routes with which a user saves and deletes providers, rotations and autoselects in the database. */
export function savingRoutes(app: Hono<Env>, node: FakeNode, sessionOf: (c: NodeContext) => SessionData | undefined): void {
  for (const kind of KINDS) {
    app.post(`/dashboard/api/${kind}`, (c) => {
      const user = userOf(sessionOf(c));
      return user instanceof Response ? user : guarded(() => save(node, c, kind, user));
    });
    app.delete(`/dashboard/api/${kind}/:id{.+}`, (c) => {
      const user = userOf(sessionOf(c));
      if (user instanceof Response) return user;
      return guarded(async () => {
        await node.database.deleteUserConfig(kind, user, c.req.param('id'));
        return response(200);
      });
    });
  }
}
