import type { Hono } from 'hono';
import { HttpError } from './http-error.js';
import { isObject, type JsonObject, stringOrEmpty } from './json.js';
import { callTool, listTools } from './mcp-tools.js';
import type { FakeNode } from './node.js';
import type { NodeContext, NodeHonoEnv } from './node-context.js';
import { notImplemented } from './not-implemented.js';

const INITIALIZE_RESULT = {
  protocolVersion: '2024-11-05',
  capabilities: { tools: { listChanged: true }, resources: { subscribe: true, listChanged: true } },
  serverInfo: { name: 'AISBF MCP Server', version: '1.0.0' },
};
const JSON_RPC_INTERNAL_ERROR = -32_603;

const failure = (status: number, error: string): Response => Response.json({ error }, { status });
const objectOf = (value: unknown): JsonObject => (isObject(value) ? value : {});

/** Handles an authorised MCP request. `body` is empty for a GET. `isUserPath` is true below `/mcp/u/{username}`. */
type Handler = (body: JsonObject, isUserPath: boolean) => Response | Promise<Response>;

async function authoriseAndHandle(c: NodeContext, handler: Handler): Promise<Response> {
  const { userId, isGlobalToken } = c.var.session;
  const isUserPath = c.req.param('username') !== undefined;
  if (isUserPath && userId === null) return failure(401, 'Authentication required');
  if (!isUserPath && !isGlobalToken) return failure(401, 'Invalid or missing MCP authentication token');
  let body: unknown;
  try {
    body = JSON.parse((await c.req.text()) || '{}');
  } catch {
    return failure(400, 'Invalid JSON request body');
  }
  return handler(objectOf(body), isUserPath);
}

interface ResponseFormat {
  /** The fields that surround `result` in a successful response. */
  readonly envelope: JsonObject;
  onError(message: string): Response;
}

const PLAIN_FORMAT: ResponseFormat = { envelope: {}, onError: (message) => failure(500, message) };

/** The fake node has no `GET /mcp` and ignores the `mcp` section of aisbf.json. */
export function mcpRoutes(app: Hono<NodeHonoEnv>, node: FakeNode): void {
  async function runTool(params: JsonObject, isUserPath: boolean, { envelope, onError }: ResponseFormat) {
    const name = stringOrEmpty(params['name']);
    if (name === '') return failure(400, 'Tool name is required');
    try {
      return Response.json({ ...envelope, result: await callTool(node, name, objectOf(params['arguments']), isUserPath) });
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      const response = onError(`${error.status}: ${error.detail}`);
      return error.status === 501 ? notImplemented(response) : response;
    }
  }

  const jsonRpc: Handler = ({ id = null, method, params }) => {
    // JSON-RPC is served on the global path only.
    const isUserPath = false;
    const envelope = { jsonrpc: '2.0', id };
    if (method === 'initialize') return Response.json({ ...envelope, result: INITIALIZE_RESULT });
    if (method === 'tools/list') return Response.json({ ...envelope, result: { tools: listTools(isUserPath) } });
    if (method !== 'tools/call') return failure(400, 'Unknown MCP method');
    const onError = (message: string) => Response.json({ ...envelope, error: { code: JSON_RPC_INTERNAL_ERROR, message } });
    return runTool(objectOf(params), isUserPath, { envelope, onError });
  };

  app.post('/mcp', (c) => authoriseAndHandle(c, jsonRpc));
  for (const base of ['/mcp', '/mcp/u/:username']) {
    app.get(`${base}/tools`, (c) => authoriseAndHandle(c, (_body, isUserPath) => Response.json({ tools: listTools(isUserPath) })));
    app.post(`${base}/tools/call`, (c) => authoriseAndHandle(c, (body, isUserPath) => runTool(body, isUserPath, PLAIN_FORMAT)));
  }
}
