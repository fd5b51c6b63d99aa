import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { httpServer } from '../../runner/support/servers.js';

type Reply = readonly [status: number, body?: unknown, headers?: Readonly<Record<string, string>>];

/** Starts a JSON service on loopback that records its statuses and the bodies that it accepted. */
export async function startService(respond: (body: string, request: IncomingMessage) => Reply = () => [200]) {
  const accepted: string[] = [];
  const statuses: number[] = [];
  const server = await httpServer(async (request, response) => {
    const body = await text(request);
    const [status, reply = {}, headers] = respond(body, request);
    statuses.push(status);
    if (status < 300) accepted.push(body);
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(reply));
  });
  return Object.assign(server, { accepted, statuses, port: Number(new URL(server.url).port) });
}

const keys = { routing_key: z.string(), dedup_key: z.string().max(255) };
const payload = z.object({ summary: z.string().max(1024), source: z.string(), severity: z.enum(['critical', 'error', 'warning', 'info']) });
const event = z.union([
  z.object({ ...keys, event_action: z.literal('trigger'), payload }),
  z.object({ ...keys, event_action: z.literal('resolve') }),
]);

/** Starts a fake PagerDuty that enforces the limits of Events API v2, and pages only for a key without an open alert. */
export async function startPagerDuty() {
  const open = new Set<string>();
  const pages: string[] = [];
  const service = await startService((body) => {
    const { data } = event.safeParse(JSON.parse(body));
    if (data === undefined || Buffer.byteLength(body) > 512_000) return [400, { status: 'invalid event' }];
    if (data.event_action === 'resolve') open.delete(data.dedup_key);
    else if (!open.has(data.dedup_key)) {
      open.add(data.dedup_key);
      pages.push(data.payload.severity);
    }
    return [202];
  });
  return Object.assign(service, { open, pages });
}

const newIssue = z.object({ title: z.string().max(256), body: z.string().max(65_536), labels: z.array(z.string()) });

interface Issue extends z.infer<typeof newIssue> {
  readonly number: number;
  readonly user: { readonly login: string; readonly type: string };
  readonly state: string;
}

/** Starts a fake GitHub with the real filters, pagination and limits. It drops the labels if the token has no push access. */
export async function startGitHub({ type, canPush }: { readonly type: string; readonly canPush: boolean }) {
  const user = { login: 'checks', type };
  const issues: Issue[] = [];
  const list = (query: URLSearchParams) => {
    const [label, creator, state] = [query.get('labels'), query.get('creator'), query.get('state') ?? 'open'];
    const size = Math.min(100, Number(query.get('per_page') ?? 30));
    return issues
      .filter((one) => (label === null || one.labels.includes(label)) && (creator === null || one.user.login === creator))
      .filter((one) => state === 'all' || one.state === state)
      .toReversed()
      .slice((Number(query.get('page') ?? 1) - 1) * size)
      .slice(0, size);
  };
  const service = await startService((body, { method, url = '' }) => {
    const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
    if (pathname === '/user') return type === 'User' ? [200, user] : [403, { message: 'Resource not accessible by integration' }];
    if (method === 'GET') return [200, list(searchParams)];
    const issue = issues.find(({ number }) => String(number) === pathname.split('/')[5]);
    if (issue !== undefined) return method === 'PATCH' ? [200, Object.assign(issue, JSON.parse(body))] : [201];
    const { data } = newIssue.safeParse(JSON.parse(body));
    if (data === undefined) return [422, { message: 'Validation Failed' }];
    issues.push({ ...data, labels: canPush ? data.labels : [], number: issues.length + 1, user, state: 'open' });
    return [201];
  });
  return Object.assign(service, { issues });
}
