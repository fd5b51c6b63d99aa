import { performance } from 'node:perf_hooks';
import { type Dispatcher, errors } from 'undici';
import { BodyReader, type Whole } from './body-reader.js';
import { classifyHttpError } from './classify-http.js';
import type { Ended } from './deadline.js';
import { decodeBody } from './decode-body.js';
import { type Extension, patientTimer, type WasStarvedFor } from './extendable-timer.js';

/** Moments kept of one answer: enough for gaps, whatever the length of the stream. */
const MAX_ARRIVALS = 256;

/** When the pieces of a body came; of more than are kept the last one replaces the one before it, so that first and last are there. */
class Arrivals {
  readonly #moments: number[] = [];

  /** @param sinceMs milliseconds since the request was sent */
  note(sinceMs: number): void {
    if (this.#moments.length === MAX_ARRIVALS) this.#moments.pop();
    this.#moments.push(Math.round(sinceMs));
  }

  get moments(): readonly number[] {
    return this.#moments;
  }
}

/** Status and headers of an answer, and how long they took. */
export interface Head {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly headersMs: number;
}

/** An answer as it came. */
export interface Received extends Head {
  readonly body: /** `whole`: present where it is a long listing, of which only what is read was kept. */
    | { readonly kind: 'whole'; readonly text: string; readonly whole?: Whole; readonly undecodable?: true }
    /** It broke off before its announced end. */
    | { readonly kind: 'broken-off'; readonly text: string }
    /** So many bytes had come when it was ended; `packed`: they are more than may be held when they are decoded. */
    | { readonly kind: 'too-large'; readonly bytes: number; readonly packed?: true };
  /** When the pieces of the body came, in milliseconds since the request was sent. */
  readonly arrivalsMs: readonly number[];
}

/** JSON that can be read as it comes: encoded, it must be decoded first. */
const isPlainJson = ({ 'content-type': type, 'content-encoding': encoding }: Head['headers']): boolean =>
  typeof type === 'string' && /[/+]json\b/i.test(type) && (encoding === undefined || encoding === 'identity');

/** What ends a body early and is the answer's own doing. */
const BREAKS_OFF = new Set(['reset', 'closed', 'protocol']);

/**
 * One request and what is answered, as undici's dispatcher tells it, with the body read up to `maxBytes`. A body that breaks off is still an
 * answer: its status and what came of it. undici's `request` would make a stream of each body, with a life of its own, which costs more
 * than all else that is done for an answer.
 */
export class Transfer implements Dispatcher.DispatchHandler {
  #sentAt = 0;
  readonly #arrivals = new Arrivals();
  #body: BodyReader;
  #head: Head | undefined;
  #controller: Dispatcher.DispatchController | undefined;
  #headersWithinMs = 0;
  #extension: Extension | undefined;
  #stopWaiting: () => void = () => undefined;
  #reason: Ended | undefined;
  #resolve: (received: Received) => void = () => undefined;
  #reject: (error: Error) => void = () => undefined;

  /**
   * @param onHead called when status and headers are there
   * @param fields what to keep of each item, where this asks for a listing
   */
  constructor(
    readonly maxBytes: number,
    readonly onHead: (head: Head) => void,
    readonly wasStarvedFor: WasStarvedFor = () => false,
    readonly fields?: ReadonlySet<string>,
  ) {
    this.#body = new BodyReader(maxBytes, undefined);
  }

  get headersSeen(): boolean {
    return this.#head !== undefined;
  }

  /**
   * Sends the request, once. @throws the error of a connection, a timeout, or what {@link Transfer.end} was told
   * @param headersWithinMs for status and headers; twice as long on a machine that is too busy.
   */
  over(dispatcher: Dispatcher, request: Dispatcher.DispatchOptions, headersWithinMs: number, extension?: Extension): Promise<Received> {
    this.#extension = extension;
    this.#headersWithinMs = headersWithinMs;
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
      this.#sentAt = performance.now();
      dispatcher.dispatch(request, this);
    });
  }

  /** Ends it. One that still waits for a connection has ended at once for its caller, and is not sent any more. */
  end(reason: Ended): void {
    this.#reason ??= reason;
    if (this.#controller === undefined) this.#reject(this.#reason);
    else this.#controller.abort(this.#reason);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (this.#reason !== undefined) {
      controller.abort(this.#reason);
      return;
    }
    const giveUp = (): void => controller.abort(new errors.HeadersTimeoutError());
    this.#stopWaiting = patientTimer(this.#headersWithinMs, this.wasStarvedFor, giveUp, this.#extension);
  }

  onResponseStart(_: Dispatcher.DispatchController, status: number, headers: Head['headers']): void {
    // 1xx come before the answer.
    if (status < 200) return;
    this.#stopWaiting();
    this.#head = { status, headers, headersMs: Math.round(performance.now() - this.#sentAt) };
    if (this.fields !== undefined && status === 200 && isPlainJson(headers)) this.#body = new BodyReader(this.maxBytes, this.fields);
    this.onHead(this.#head);
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#arrivals.note(performance.now() - this.#sentAt);
    if (this.#body.add(chunk)) return;
    this.#settle({ kind: 'too-large', bytes: this.#body.bytes });
    // Ends the connection: nobody wants the rest. The error that follows finds the promise settled.
    controller.abort(new Error('the rest of the body is not wanted'));
  }

  onResponseEnd(): void {
    const body = this.#body.reduced() ?? this.#decoded();
    if (body === undefined) this.#settle({ kind: 'too-large', bytes: this.#body.bytes, packed: true });
    else this.#settle({ kind: 'whole', ...body });
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    this.#stopWaiting();
    if (this.#head !== undefined && BREAKS_OFF.has(classifyHttpError(error).class))
      this.#settle({ kind: 'broken-off', text: this.#body.reduced()?.text ?? this.#decoded()?.text ?? '' });
    else this.#reject(error);
  }

  /** Undefined: it is too long when it is decoded. */
  #decoded(): ReturnType<typeof decodeBody> {
    const encoding = this.#head?.headers['content-encoding'];
    return decodeBody(this.#body.buffer, typeof encoding === 'string' ? encoding : undefined, this.maxBytes);
  }

  #settle(body: Received['body']): void {
    const head = this.#head;
    if (head === undefined) this.#reject(new Error('the response has no status'));
    else this.#resolve({ status: head.status, headers: head.headers, headersMs: head.headersMs, body, arrivalsMs: this.#arrivals.moments });
  }
}
