import type { Hono } from 'hono';
import { HttpError } from './http-error.js';
import { isObject, type JsonObject, textOf } from './json.js';
import { callTool, listTools } from './mcp-tools.js';
import type { FakeNode } from './node.js';
import type { Env, NodeContext } from './node-context.js';

const INITIALIZED = {
  protocolVersion: '2024-11-05',
  capabilities: { tools: { listChanged: true }, resources: { subscribe: true, listChanged: true } },
  serverInfo: { name: 'AISBF MCP Server', version: '1.0.0' },
};
const JSON_RPC_INTERNAL_ERROR = -32_603;

const failure = (status: number, error: string): Response => Response.json({ error }, { status });
const objectOf = (value: unknown): JsonObject => (isObject(value) ? value : {});

/** Handles an authorised MCP request. `body` is empty for a GET. */
type Handler = (body: JsonObject, isUser: boolean) => Response | Promise<Response>;

async function handle(c: NodeContext, handler: Handler): Promise<Response> {
  const { userId, isGlobalToken } = c.var.session;
  const isUser = c.req.param('username') !== undefined;
  if (isUser && userId === null) return failure(401, 'Authentication required');
  if (!isUser && !isGlobalToken) return failure(401, 'Invalid or missing MCP authentication token');
  let body: unknown;
  try {
    body = JSON.parse((await c.req.text()) || '{}');
  } catch {
    return failure(400, 'Invalid JSON request body');
  }
  return handler(objectOf(body), isUser);
}

/** MCP as JSON-RPC over POST, and its tools as plain endpoints. The fake has no `GET /mcp` and ignores the `mcp` section of aisbf.json. */
export function mcpRoutes(app: Hono<Env>, node: FakeNode): void {
  async function call(params: JsonObject, isUser: boolean, envelope: JsonObject, onError: (message: string) => Response) {
    const name = textOf(params['name']);
    if (name === '') return failure(400, 'Tool name is required');
    try {
      return Response.json({ ...envelope, result: await callTool(node, name, objectOf(params['arguments']), isUser) });
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      return onError(`${error.status}: ${error.detail}`);
    }
  }

  const jsonRpc: Handler = ({ id = null, method, params }) => {
    const envelope = { jsonrpc: '2.0', id };
    if (method === 'initialize') return Response.json({ ...envelope, result: INITIALIZED });
    if (method === 'tools/list') return Response.json({ ...envelope, result: { tools: listTools(false) } });
    if (method !== 'tools/call') return failure(400, 'Unknown MCP method');
    const onError = (message: string) => Response.json({ ...envelope, error: { code: JSON_RPC_INTERNAL_ERROR, message } });
    return call(objectOf(params), false, envelope, onError);
  };

  app.post('/mcp', (c) => handle(c, jsonRpc));
  for (const base of ['/mcp', '/mcp/u/:username']) {
    app.get(`${base}/tools`, (c) => handle(c, (_body, isUser) => Response.json({ tools: listTools(isUser) })));
    app.post(`${base}/tools/call`, (c) => handle(c, (body, isUser) => call(body, isUser, {}, (message) => failure(500, message))));
  }
}
