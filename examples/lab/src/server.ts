import { once } from 'node:events';
import { createServer } from 'node:http';
import type { ClientOptions } from 'openai';
import { createBot } from './bot.js';

const escapeHtml = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

const page = (reply: string): string => `<!doctype html>
<title>Bike shop</title>
<output>${escapeHtml(reply)}</output>
<form><label>Question <input name="question"></label> <button>Ask</button></form>`;

/** Serves the bot on a free port. `/` shows its greeting, and `/?question=TEXT` its reply. */
export async function startServer(options: ClientOptions) {
  const bot = createBot(options);
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://localhost');
    // A browser also requests an icon, which must not cost a chat.
    if (pathname !== '/') return void response.writeHead(404).end();
    const question = searchParams.get('question');
    const reply = await (question === null ? bot.greet() : bot.ask(question));
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(page(reply));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('Failed to start the server: it has no port.');
  return {
    url: `http://127.0.0.1:${address.port}`,
    close(): void {
      server.close();
      server.closeAllConnections();
    },
  };
}
