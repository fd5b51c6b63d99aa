import type { Hono } from 'hono';
import { bodyOf } from '../net/body-of.js';
import type { ChatResult } from './chat/chat-types.js';
import { failoverHeaders } from './chat/failover.js';
import { autoselectPathChat, globalChat, providerPathChat, type RouteCall, rotationPathChat } from './chat/global-routes.js';
import { userChat } from './chat/user-routes.js';
import { assertEncodable } from './encodable.js';
import { isObject } from './json.js';
import { jsonBodyText } from './json-body.js';
import type { FakeNode } from './node.js';
import type { NodeContext, NodeHonoEnv } from './node-context.js';
import { validateChat } from './validation.js';

function toResponse(result: ChatResult, headers: Readonly<Record<string, string>>): Response {
  if (result.kind === 'stream') {
    const streamHeaders = { ...headers, ...result.headers, 'content-type': 'text/event-stream; charset=utf-8' };
    return new Response(bodyOf(result.chunks), { status: result.status, headers: streamHeaders });
  }
  assertEncodable(result.body);
  return Response.json(result.body, { status: result.kind === 'failed' ? result.status : 200, headers });
}

interface RouteOptions {
  /** If false, any JSON object is accepted as the body. By default, the fields of a chat request are validated. */
  readonly strict?: boolean;
  /** Whether response headers report that another provider took over after a failure. */
  readonly hasFailoverHeaders?: boolean;
}

type Route = (call: RouteCall, c: NodeContext) => Promise<ChatResult>;

function addChatRoute(app: Hono<NodeHonoEnv>, node: FakeNode, path: string, route: Route, options: RouteOptions = {}): void {
  app.post(path, async (c) => {
    const validated = validateChat(await jsonBodyText(c), options.strict ?? true);
    if (!validated.ok) return toResponse({ kind: 'failed', status: 422, body: validated.body }, {});
    if (node.quirks.has('chat-errors')) throw new Error('chat-errors: every chat fails on this node');
    const { userId, tokenId } = c.var.session;
    const chat = () => route({ node, request: validated.request, caller: { userId, tokenId } }, c);
    const result = await (node.quirks.has('mixes-answers') ? node.mixed.exchange(chat) : chat());
    // Only a completion that AISBF built itself (kind `dict`) can carry the details of a failover.
    const failover = options.hasFailoverHeaders && result.kind === 'dict' ? failoverHeaders(result.body['aisbf_failover']) : {};
    // A real node adds `Vary: Cookie` if the chat named one provider and reached it, instead of the cache.
    const reachedProvider = 'executed' in result && result.executed === true;
    return toResponse(result, { ...failover, ...(reachedProvider ? { vary: 'Cookie' } : {}) });
  });
}

function toChatBody(text: string): string {
  const body: unknown = text === '' ? {} : JSON.parse(text);
  const { prompt = '', model = '', max_tokens = 2048, temperature = 1 } = isObject(body) ? body : {};
  return JSON.stringify({ model, messages: [{ role: 'user', content: prompt }], max_tokens, temperature });
}

function addCompletionsRoute(app: Hono<NodeHonoEnv>, node: FakeNode): void {
  app.post('/api/v1/completions', async (c) => {
    const text = toChatBody(await jsonBodyText(c));
    // Real AISBF means to handle the request as a chat, but fails with this Python error.
    if (node.quirks.has('completions-fail')) throw new Error("'Request' object has no attribute 'model'");
    const validated = validateChat(text);
    if (!validated.ok) return Response.json(validated.body, { status: 422 });
    const { userId, tokenId } = c.var.session;
    return toResponse(await globalChat({ node, request: validated.request, caller: { userId, tokenId } }), {});
  });
}

export function chatRoutes(app: Hono<NodeHonoEnv>, node: FakeNode): void {
  addCompletionsRoute(app, node);
  addChatRoute(app, node, '/api/v1/chat/completions', globalChat, { hasFailoverHeaders: true });
  addChatRoute(app, node, '/api/rotations/chat/completions', rotationPathChat);
  addChatRoute(app, node, '/api/autoselect/chat/completions', autoselectPathChat);
  addChatRoute(app, node, '/api/:provider/chat/completions', (call, c) => providerPathChat(call, c.req.param('provider') ?? ''), {
    strict: false,
  });
  addChatRoute(app, node, '/api/u/:username/chat/completions', (call, c) => userChat(call, c.var.session, c.req.param('username') ?? ''));
}
