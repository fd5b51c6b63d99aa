import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { listTools } from '../../../packages/fake-aisbf/src/node/mcp-tools.js';
import type { Subject } from '../support/subject.js';
import { itForUsers, type Users } from '../support/users.js';

/** Names, argument types and required arguments, without the descriptions. */
const toolListing = z.object({
  tools: z.array(
    z.object({
      name: z.string(),
      inputSchema: z.object({ properties: z.record(z.string(), z.object({ type: z.string() })), required: z.array(z.string()) }),
    }),
  ),
});

const expectedTools = (isUser: boolean) => toolListing.parse({ tools: listTools(isUser) });

/** Tests the MCP server of a node (docs/internals/aisbf 1.3). */
export function mcpContract(subject: () => Subject, users: Users): void {
  const rpc = (method: string, params?: object) => subject().post('/mcp', { jsonrpc: '2.0', id: 7, method, params });
  const call = (name: string, args: object = {}) => subject().post('/mcp/tools/call', { name, arguments: args });
  const chatQuick = {
    model_name: 'chat-quick',
    providers: [
      { provider_id: 'alpha', models: [{ name: 'chat-model', weight: 10 }] },
      { provider_id: 'gamma', models: [{ name: 'chat-model', weight: 5 }] },
    ],
  };

  describe('MCP', () => {
    it('a global token gets the tools, as JSON-RPC and from /mcp/tools', async () => {
      expect((await rpc('initialize')).json).toMatchObject({ jsonrpc: '2.0', id: 7, result: { serverInfo: { name: 'AISBF MCP Server' } } });
      expect(z.object({ result: toolListing }).parse((await rpc('tools/list')).json).result).toEqual(expectedTools(false));
      expect(toolListing.parse((await subject().get('/mcp/tools', 'ops')).json)).toEqual(expectedTools(false));
    });

    it('tools list the routes and models of the node', async () => {
      expect((await rpc('tools/call', { name: 'list_rotations' })).json).toMatchObject({
        result: { rotations: { 'chat-quick': chatQuick } },
      });
      expect((await call('get_rotation_config', { rotation_id: 'chat-quick' })).json).toEqual({
        result: { rotation_id: 'chat-quick', config: chatQuick },
      });
      expect((await call('list_autoselect')).json).toMatchObject({
        result: { autoselect: { 'chat-default': { fallback: 'chat-quick', selection_model: 'alpha/chat-model' } } },
      });
      const listing = z.object({ result: z.object({ models: z.array(z.object({ id: z.string() })) }) });
      const ids = listing.parse((await call('list_models')).json).result.models.map(({ id }) => id);
      expect(ids).toEqual(expect.arrayContaining(['beta/m1', 'rotation/chat-quick', 'autoselect/chat-default']));
      expect(ids.filter((id) => id.startsWith('alpha/'))).toEqual([]);
    });

    it('an unknown tool is an error with status 200 in JSON-RPC, and 500 elsewhere', async () => {
      const message = "404: Tool 'nope' not found";
      expect(await rpc('tools/call', { name: 'nope' })).toMatchObject({ status: 200, json: { id: 7, error: { code: -32_603, message } } });
      expect(await call('nope')).toMatchObject({ status: 500, json: { error: message } });
      expect(await rpc('nope')).toMatchObject({ status: 400, json: { error: 'Unknown MCP method' } });
    });

    itForUsers(users)("a user gets more tools; the global ones work, and the user's own refuse", async () => {
      const callAsAlice = (name: string) => subject().post('/mcp/u/alice/tools/call', { name }, 'alice');
      expect(toolListing.parse((await subject().get('/mcp/u/alice/tools', 'alice')).json)).toEqual(expectedTools(true));
      expect((await callAsAlice('list_rotations')).json).toMatchObject({ result: { rotations: { 'chat-quick': chatQuick } } });
      for (const name of ['list_user_rotations', 'set_user_provider', 'user_chat_completion']) {
        expect(await callAsAlice(name)).toMatchObject({ status: 500, json: { error: '401: User authentication required' } });
      }
    });
  });
}
