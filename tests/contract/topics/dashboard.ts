import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  classifyFailedLogin,
  classifySaveResponse,
  hasReloadedConfig,
  loginRedirectUrl,
  methodOrder,
  releasedDashboard,
} from '../../../packages/aisbf-check/src/contracts/dashboard.js';
import { logInToDashboard } from '../../../packages/lab/src/components/nodes/dashboard.js';
import type { LabNode } from '../../../packages/lab/src/model/lab-parts.js';
import { type SendOptions, send } from '../../../packages/lab/src/support/send.js';
import { identityOf } from '../../../packages/lab/src/topology/spec.js';
import type { Subject } from '../support/subject.js';

/** Tests when a change on the dashboard of one node shows in the API of another (docs/internals/aisbf 1.9, 8). */
export function dashboardContract(subject: () => Subject): void {
  const requestJson = async (node: LabNode, path: string, options: SendOptions) => {
    const { status, text } = await send(`${node.url}${path}`, { timeoutMs: 60_000, ...options });
    const json: unknown = JSON.parse(text);
    return { status, contentType: 'application/json', body: text, json };
  };
  const user = () => identityOf(subject().lab.spec, 'bob');
  const logIn = (node: LabNode): Promise<string> => logInToDashboard(subject().lab, node, user());
  const ROTATION = '/dashboard/api/rotation';
  const saved = (id: string) => ({ rotation_id: id, config: { model_name: id, providers: [] } });

  describe('dashboard', () => {
    it('saving requires a login', async () => {
      for (const method of [undefined, 'DELETE'] as const) {
        const path = method === undefined ? ROTATION : `${ROTATION}/contract-1`;
        const response = await requestJson(subject().first, path, {
          json: saved('contract-1'),
          ...(method === undefined ? {} : { method }),
        });
        expect(response).toMatchObject({ status: 401, json: { success: false, error: 'Not authenticated' } });
        expect(classifySaveResponse(response)).toBe('refused');
      }
    });

    it('another node lists a saved rotation, and keeps that listing until the user reloads the configuration', async () => {
      const { first, second } = subject();
      const [here, there] = [await logIn(first), await logIn(second)];
      const listed = async (): Promise<boolean> =>
        JSON.stringify((await subject().get('/api/u/bob/models', 'bob', second)).json).includes('"rotation/contract-2"');
      const reload = () => requestJson(second, '/dashboard/user/reload-config', { json: {}, cookie: there });
      await reload();

      const save = await requestJson(first, ROTATION, { json: saved('contract-2'), cookie: here });
      expect([save.status, save.json, classifySaveResponse(save)]).toEqual([200, { success: true }, 'done']);
      expect(await listed()).toBe(true);

      const remove = await requestJson(first, `${ROTATION}/contract-2`, { method: 'DELETE', cookie: here });
      expect([remove.status, remove.json, classifySaveResponse(remove)]).toEqual([200, { success: true }, 'done']);
      expect(await listed()).toBe(true);

      const again = await reload();
      expect(again).toMatchObject({
        status: 500,
        json: { error: expect.stringMatching(/^Failed to reload configuration: get_user_handler\(\) missing 2/) },
      });
      expect(hasReloadedConfig(again)).toBe(true);
      expect(await listed()).toBe(false);
    });

    it('a process rejects HEAD, lists five methods in a stable order, and redirects anonymous callers to its own address', async () => {
      const { first } = subject();
      const read = async (path: string, method?: 'HEAD') => {
        const response = await send(`${first.url}${path}`, { timeoutMs: 60_000, ...(method === undefined ? {} : { method }) });
        return { answer: response, allow: String(response.headers['allow']), location: String(response.headers['location']) };
      };
      const orders = await Promise.all([1, 2].map(() => read(releasedDashboard.manyMethods.path, 'HEAD')));
      const [one, other] = orders.map(({ answer: response, allow }) => methodOrder(response, allow));
      expect(one?.split(' ').toSorted()).toEqual(['DELETE', 'GET', 'PATCH', 'POST', 'PUT']);
      expect(other).toBe(one);
      const page = await read(releasedDashboard.probe);
      expect(loginRedirectUrl(page.answer, page.location)?.hostname).toMatch(/^[\d.]+$/);
    });

    it('ten failed logins lock a name on that node only, for the first forwarded address', async () => {
      const { first, second } = subject();
      const name = `contract-${randomBytes(4).toString('hex')}`;
      const failed = async (node: LabNode, forwarded: string) => {
        const form = { username: name, password: 'made-up' };
        const response = await send(`${node.url}/dashboard/login`, { timeoutMs: 60_000, form, headers: { 'x-forwarded-for': forwarded } });
        return classifyFailedLogin(response, String(response.headers['location'])).meaning;
      };
      for (let nth = 1; nth <= 10; nth += 1) expect(await failed(first, `192.0.2.1, 10.0.0.${nth}`)).toBe('refused');
      expect(await failed(first, '192.0.2.1')).toBe('locked');
      expect(await failed(second, '192.0.2.1')).toBe('refused');
      expect(await failed(first, '192.0.2.2')).toBe('refused');
    });

    it('a login deletes its own unverified user after a day, and any login deletes unverified sign-ups after 14 days', async () => {
      const { lab, first } = subject();
      const users = `${lab.spec.environments.production.schema}.users`;
      for (const hours of [1, 25, 13 * 24, 15 * 24])
        await lab.mysql.root(
          `INSERT INTO ${users} (username, password_hash, tier_id, created_at) VALUES (?, SHA2('made-up', 256), NULL, NOW() - INTERVAL ${hours} HOUR)`,
          [`unverified-${hours}`],
        );
      const logInAs = async (username: string) =>
        (await send(`${first.url}/dashboard/login`, { timeoutMs: 60_000, form: { username, password: 'made-up' } })).status;
      try {
        expect([await logInAs('unverified-1'), await logInAs('unverified-25')]).toEqual([303, 200]);
        expect(await lab.mysql.root(`SELECT username FROM ${users} WHERE username LIKE 'unverified-%' ORDER BY id`)).toEqual([
          { username: 'unverified-1' },
          { username: 'unverified-312' },
        ]);
      } finally {
        await lab.mysql.root(`DELETE FROM ${users} WHERE username LIKE 'unverified-%'`);
      }
    });

    it('deleting an unknown rotation succeeds, and a save without an id is rejected', async () => {
      const { first } = subject();
      const cookie = await logIn(first);
      expect(await requestJson(first, `${ROTATION}/never-saved`, { method: 'DELETE', cookie })).toMatchObject({
        status: 200,
        json: { success: true },
      });
      const nameless = await requestJson(first, ROTATION, { json: { config: {} }, cookie });
      expect(nameless).toMatchObject({ status: 400, json: { success: false, error: 'rotation_id required' } });
    });
  });
}
