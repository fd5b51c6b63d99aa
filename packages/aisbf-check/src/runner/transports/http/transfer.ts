import { performance } from 'node:perf_hooks';
import { type Dispatcher, errors } from 'undici';
import { estimateTokens, usedTokensIn } from '../../../contracts/used-tokens.js';
import type { PartialReply } from '../../../model/observation.js';
import { type BodyDigest, BodyReader } from './body-reader.js';
import { classifyHttpError } from './classify-http.js';
import type { RequestAborted } from './deadline.js';
import { type Chunk, decodeBody } from './decode-body.js';
import { type Extension, startExtendableTimer, type WasStarvedFor } from './extendable-timer.js';
import { FirstTokenTimer } from './first-token.js';

/** At most this many arrival times are recorded for one body. That is enough to find gaps in a stream. */
const MAX_ARRIVALS = 256;

/** Records when the chunks of a body arrived. Beyond the limit it overwrites the last entry, so the first and the last chunk are kept. */
class Arrivals {
  readonly #timesMs: number[] = [];

  /** @param sinceMs milliseconds since the request was sent */
  note(sinceMs: number): void {
    if (this.#timesMs.length === MAX_ARRIVALS) this.#timesMs.pop();
    this.#timesMs.push(Math.round(sinceMs));
  }

  get timesMs(): readonly number[] {
    return this.#timesMs;
  }
}

export interface Head {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly headersMs: number;
}

type ReceivedBody =
  /** The body arrived completely. If `text` holds only some fields of a long JSON list, `whole` has the size and hash of the original. */
  | { readonly kind: 'whole'; readonly text: string; readonly whole?: BodyDigest; readonly undecodable?: true }
  /** The body ended before its announced length. */
  | { readonly kind: 'broken-off'; readonly text: string }
  /** Reading stopped after `bytes`. `packed` means that the body exceeded the limit only when it was decompressed. */
  | { readonly kind: 'too-large'; readonly bytes: number; readonly packed?: true };

export interface Received extends Head {
  readonly body: ReceivedBody;
  /** When the chunks of the body arrived, in milliseconds since the request was sent. */
  readonly arrivalsMs: readonly number[];
  readonly firstTokenMs: number | undefined;
}

/** Only uncompressed JSON can be parsed while it arrives. */
const isPlainJson = ({ 'content-type': type, 'content-encoding': encoding }: Head['headers']): boolean =>
  typeof type === 'string' && /[/+]json\b/i.test(type) && (encoding === undefined || encoding === 'identity');

/** A stream has stalled if it was silent for more than this share of its time. */
const MAX_SILENT_SHARE = 0.25;

/** With these errors the server ended the body early. */
const EARLY_END_ERRORS = new Set(['reset', 'closed', 'protocol']);

/**
 * Handles one request and its response as an undici dispatch handler, and reads the body up to `maxBytes`. A truncated body still counts as
 * a response. undici's `request` is not used, because it creates a stream per body, which costs more than all other work on a response.
 */
export class Transfer implements Dispatcher.DispatchHandler {
  #sentAt = 0;
  readonly #arrivals = new Arrivals();
  #firstToken: FirstTokenTimer | undefined;
  #body: BodyReader;
  #encoding = 'identity';
  readonly #encodedChunks: Chunk[] = [];
  #head: Head | undefined;
  #controller: Dispatcher.DispatchController | undefined;
  #headersWithinMs = 0;
  #extension: Extension | undefined;
  #cancelHeadersTimer: () => void = () => undefined;
  #abortReason: RequestAborted | undefined;
  #resolve: (received: Received) => void = () => undefined;
  #reject: (error: Error) => void = () => undefined;

  /** @param fields the fields to keep of each item, if the response is a long JSON list */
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

  /** Measures the reply of a chat that was not read to its end. Returns undefined if no text of the model has arrived. */
  async partialReply(): Promise<PartialReply | undefined> {
    const elapsedMs = performance.now() - this.#sentAt;
    const lastMs = this.#encodedChunks.at(-1)?.arrivalMs ?? this.#arrivals.timesMs.at(-1);
    if (lastMs === undefined) return undefined;
    const body = this.#encodedChunks.length > 0 ? await this.#decode('broken-off') : { text: this.#body.buffer.toString('utf8') };
    const text = 'text' in body ? body.text : '';
    const isStream = this.#firstToken !== undefined;
    const tokens = isStream ? usedTokensIn(text, true).generated : estimateTokens(text.trim());
    if (tokens === 0) return undefined;
    return isStream && elapsedMs - lastMs <= MAX_SILENT_SHARE * elapsedMs ? { tokens, wasStreaming: true } : { tokens };
  }

  /**
   * Sends the request once. @throws a connection error, a time-out, or the reason passed to {@link Transfer.end}
   * @param headersWithinMs the time-out for status and headers; it doubles if this process is starved of CPU
   */
  send(dispatcher: Dispatcher, request: Dispatcher.DispatchOptions, headersWithinMs: number, extension?: Extension): Promise<Received> {
    this.#extension = extension;
    this.#headersWithinMs = headersWithinMs;
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
      this.#sentAt = performance.now();
      dispatcher.dispatch(request, this);
    });
  }

  /** Aborts the request. A request that is still waiting for a connection fails at once and is never sent. */
  end(reason: RequestAborted): void {
    this.#abortReason ??= reason;
    if (this.#controller === undefined) this.#reject(this.#abortReason);
    else this.#controller.abort(this.#abortReason);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (this.#abortReason !== undefined) {
      controller.abort(this.#abortReason);
      return;
    }
    const giveUp = (): void => controller.abort(new errors.HeadersTimeoutError());
    this.#cancelHeadersTimer = startExtendableTimer(this.#headersWithinMs, this.wasStarvedFor, giveUp, this.#extension);
  }

  onResponseStart(_: Dispatcher.DispatchController, status: number, headers: Head['headers']): void {
    // A 1xx status precedes the real response.
    if (status < 200) return;
    this.#cancelHeadersTimer();
    this.#head = { status, headers, headersMs: Math.round(performance.now() - this.#sentAt) };
    if (this.fields !== undefined && status === 200 && isPlainJson(headers)) this.#body = new BodyReader(this.maxBytes, this.fields);
    if (String(headers['content-type']).startsWith('text/event-stream')) this.#firstToken = new FirstTokenTimer();
    this.#encoding = String(headers['content-encoding'] ?? 'identity');
    this.onHead(this.#head);
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    const arrivalMs = performance.now() - this.#sentAt;
    if (this.#encoding === 'identity') this.#noteArrival({ bytes: chunk, arrivalMs });
    else this.#encodedChunks.push({ bytes: chunk, arrivalMs });
    if (this.#body.add(chunk)) return;
    this.#settle({ kind: 'too-large', bytes: this.#body.bytes });
    // This closes the connection. The error that follows is ignored, because the promise is settled.
    controller.abort(new Error('the rest of the body is not wanted'));
  }

  onResponseEnd(): void {
    this.#finish('whole');
  }

  onResponseError(_: Dispatcher.DispatchController, error: Error): void {
    this.#cancelHeadersTimer();
    const hasEndedEarly = this.#head !== undefined && EARLY_END_ERRORS.has(classifyHttpError(error).class);
    // undici 8 misreads a Content-Length that ends with a space, and then reports a whole body as cut off.
    if (hasEndedEarly) this.#finish(this.#body.bytes === Number(this.#head?.headers['content-length']) ? 'whole' : 'broken-off');
    else this.#reject(error);
  }

  #noteArrival({ bytes, arrivalMs }: Chunk): void {
    this.#arrivals.note(arrivalMs);
    this.#firstToken?.add(bytes, arrivalMs);
  }

  #finish(kind: 'whole' | 'broken-off'): void {
    if (this.#encodedChunks.length > 0) this.#decode(kind).then((body) => this.#settle(body), this.#reject);
    else this.#settle({ kind, ...(this.#body.reduced() ?? { text: this.#body.buffer.toString('utf8') }) });
  }

  async #decode(kind: 'whole' | 'broken-off'): Promise<ReceivedBody> {
    const chunks = await decodeBody(this.#encodedChunks, this.#encoding, this.maxBytes);
    if (chunks === 'too-large') return { kind: 'too-large', bytes: this.#body.bytes, packed: true };
    if (chunks === 'undecodable') return { kind, text: this.#body.buffer.toString('utf8'), ...(kind === 'whole' && { undecodable: true }) };
    for (const chunk of chunks) this.#noteArrival(chunk);
    return { kind, text: Buffer.concat(chunks.map(({ bytes }) => bytes)).toString('utf8') };
  }

  #settle(body: Received['body']): void {
    const head = this.#head;
    if (head === undefined) this.#reject(new Error('the response has no status'));
    else this.#resolve({ ...head, body, arrivalsMs: this.#arrivals.timesMs, firstTokenMs: this.#firstToken?.arrivalMs });
  }
}
