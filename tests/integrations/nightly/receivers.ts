import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';

/** A request that the webhook, PagerDuty or GitHub receiver got. */
export interface Received {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

interface Issue {
  readonly number: number;
  title: string;
  body: string;
  state: string;
}

/** Loopback receivers for every notification channel. */
export interface Receivers extends AsyncDisposable {
  readonly url: string;
  readonly smtp: string;
  readonly received: Received[];
  readonly mails: string[];
  readonly issues: Issue[];
  /** Rejects the next `count` requests with HTTP 500. */
  refuse(count: number): void;
}

const port = (address: string | AddressInfo | null): number =>
  typeof address === 'object' && address !== null ? address.port : Number.NaN;

export async function startReceivers(): Promise<Receivers> {
  const received: Received[] = [];
  const mails: string[] = [];
  const issues: Issue[] = [];
  let refusals = 0;
  const server = createServer(async (request, response) => {
    const incoming = { method: request.method ?? '', path: request.url ?? '', headers: request.headers, body: await text(request) };
    const respond = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (refusals > 0) {
      refusals -= 1;
      return respond(500, { message: 'not now' });
    }
    received.push(incoming);
    if (!incoming.path.startsWith('/repos/')) return respond(202, {});
    const [, number] = /\/issues\/(\d+)/.exec(incoming.path) ?? [];
    const issue = issues.find((known) => String(known.number) === number);
    if (incoming.method === 'GET') return respond(200, issues);
    if (incoming.method === 'PATCH' && issue !== undefined) return respond(200, Object.assign(issue, JSON.parse(incoming.body)));
    if (issue === undefined) issues.push({ state: 'open', ...JSON.parse(incoming.body), number: issues.length + 1 });
    respond(201, {});
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const mail = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS'],
    onData: (stream, _session, done) => void text(stream).then((message) => mails.push(message) && done()),
  });
  mail.listen(0, '127.0.0.1');
  await once(mail.server, 'listening');
  return {
    url: `http://127.0.0.1:${port(server.address())}`,
    smtp: `smtp://127.0.0.1:${port(mail.server.address())}`,
    ...{ received, mails, issues },
    refuse: (count) => {
      refusals = count;
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await new Promise<void>((resolve) => mail.close(resolve));
    },
  };
}
