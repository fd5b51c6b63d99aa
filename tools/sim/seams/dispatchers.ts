import { at } from '../clock.js';
import { currentWorld, type Reply } from '../world/world.js';

const BETWEEN_EVENTS_MS = 50;

interface Options {
  readonly origin: string;
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer | null;
}

/** The part of undici's dispatch handler that the runner implements. */
interface Handler {
  onRequestStart(controller: Controller): void;
  onResponseStart(controller: Controller, status: number, headers: Reply['headers']): void;
  onResponseData(controller: Controller, chunk: Buffer): void;
  onResponseEnd(): void;
  onResponseError(controller: Controller, error: Error): void;
}

interface Controller {
  abort(error: Error): void;
}

/** A node goes on with a request that its client has given up, so an abort only ends the delivery. */
async function dispatch({ origin, path, method, headers, body }: Options, handler: Handler): Promise<void> {
  let isOver = false;
  const controller: Controller = {
    abort(error) {
      if (!isOver) handler.onResponseError(controller, error);
      isOver = true;
    },
  };
  handler.onRequestStart(controller);
  if (isOver) return;
  const port = Number(origin.slice(origin.lastIndexOf(':') + 1));
  const reply = await currentWorld().send({ port, method, path, headers, body: body === null ? null : String(body) });
  if (reply === undefined) return controller.abort(Object.assign(new Error(`connect ECONNREFUSED ${origin}`), { code: 'ECONNREFUSED' }));
  if (!Number.isFinite(reply.atMs)) return;
  const pieces = reply.headers['content-type']?.startsWith('text/event-stream') ? reply.text.split(/(?<=\n\n)/) : [reply.text];
  for (const [index, piece] of pieces.entries()) {
    const delayMs = index === pieces.length - 1 ? (reply.lastEventMs ?? 0) : 0;
    at(reply.atMs + index * BETWEEN_EVENTS_MS + delayMs, () => {
      if (!isOver && index === 0) handler.onResponseStart(controller, reply.status, reply.headers);
      if (!isOver) handler.onResponseData(controller, Buffer.from(piece));
      if (isOver || index < pieces.length - 1) return;
      isOver = true;
      handler.onResponseEnd();
    });
  }
}

const dispatcher = { dispatch, destroy: async (): Promise<void> => undefined };

export class Dispatchers {
  readonly pool = async () => dispatcher;
  readonly single = this.pool;
  readonly retire = (): void => undefined;
  readonly close = dispatcher.destroy;
}
