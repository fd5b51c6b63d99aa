import type { Hono } from 'hono';
import { z } from 'zod';
import type { UserConfigKind } from './database.js';
import { messageOf } from './http-error.js';
import type { FakeNode } from './node.js';
import type { NodeContext, NodeHonoEnv } from './node-context.js';
import { notImplemented } from './not-implemented.js';
import type { SessionData } from './session-cookie.js';

const KINDS: readonly UserConfigKind[] = ['provider', 'rotation', 'autoselect'];

const jsonResult = (status: number, error?: string): Response =>
  Response.json(error === undefined ? { success: true } : { success: false, error }, { status, headers: { vary: 'Cookie' } });

/** Only users in the database can save. The admin account in aisbf.json would save to files, which the fake node does not support. */
function userIdOrErrorResponse(session: SessionData | undefined): number | Response {
  if (session === undefined) return jsonResult(401, 'Not authenticated');
  const { user_id } = session;
  return typeof user_id === 'number' ? user_id : notImplemented(jsonResult(501, 'The fake saves for users of the database only'));
}

async function save(node: FakeNode, c: NodeContext, kind: UserConfigKind, userId: number): Promise<Response> {
  const body = z.looseObject({ [`${kind}_id`]: z.string().catch(''), config: z.unknown() }).parse(await c.req.json());
  const id = z.string().parse(body[`${kind}_id`]);
  if (id === '') return jsonResult(400, `${kind}_id required`);
  await node.database.saveUserConfig(kind, userId, id, body['config'] ?? {});
  return jsonResult(200);
}

/** Like real AISBF, reports any error as a JSON response with status 500. */
const withErrorResponse = (work: () => Promise<Response>): Promise<Response> =>
  work().catch((error: unknown) => jsonResult(500, messageOf(error)));

export function addUserConfigRoutes(app: Hono<NodeHonoEnv>, node: FakeNode, sessionOf: (c: NodeContext) => SessionData | undefined): void {
  for (const kind of KINDS) {
    app.post(`/dashboard/api/${kind}`, (c) => {
      const user = userIdOrErrorResponse(sessionOf(c));
      return user instanceof Response ? user : withErrorResponse(() => save(node, c, kind, user));
    });
    app.delete(`/dashboard/api/${kind}/:id{.+}`, (c) => {
      const user = userIdOrErrorResponse(sessionOf(c));
      if (user instanceof Response) return user;
      return withErrorResponse(async () => {
        await node.database.deleteUserConfig(kind, user, c.req.param('id'));
        return jsonResult(200);
      });
    });
  }
}
