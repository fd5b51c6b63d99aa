import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';

/** A request that a webhook, PagerDuty or GitHub got. */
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

/** Everyone who can be told, on this machine. */
export interface Receivers extends AsyncDisposable {
  readonly url: string;
  readonly smtp: string;
  readonly received: Received[];
  readonly mails: string[];
  readonly issues: Issue[];
  /** How many requests are refused with 500 from now on. */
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
    const one = { method: request.method ?? '', path: request.url ?? '', headers: request.headers, body: await text(request) };
    const answer = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (refusals > 0) {
      refusals -= 1;
      return answer(500, { message: 'not now' });
    }
    received.push(one);
    if (!one.path.startsWith('/repos/')) return answer(202, {});
    const [, number] = /\/issues\/(\d+)/.exec(one.path) ?? [];
    const issue = issues.find((known) => String(known.number) === number);
    if (one.method === 'GET') return answer(200, issues);
    if (one.method === 'PATCH' && issue !== undefined) return answer(200, Object.assign(issue, JSON.parse(one.body)));
    if (issue === undefined) issues.push({ state: 'open', ...JSON.parse(one.body), number: issues.length + 1 });
    answer(201, {});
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
