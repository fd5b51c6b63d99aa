import { withoutMsw } from 'fake-aisbf/net';
import { Agent, request } from 'undici';

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

export interface SendOptions {
  readonly token?: string;
  /** A JSON body. It makes the request a POST. */
  readonly json?: unknown;
  /** An HTML form body. It makes the request a POST. */
  readonly form?: Readonly<Record<string, string>>;
  readonly cookie?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The PEM certificate of a certificate authority to trust. */
  readonly ca?: string;
  /** The default is POST with a body, and GET without one. */
  readonly method?: 'DELETE' | 'HEAD';
  /** The default is 60 s, because the machine may be busy. A caller that expects no response should set a shorter one. */
  readonly timeoutMs?: number;
}

const jsonOf = ({ json }: SendOptions): string | undefined => (json === undefined ? undefined : JSON.stringify(json));

/** Sends one HTTP request on a new connection, so that the result never depends on the state of a connection pool. */
export async function send(url: string, options: SendOptions = {}): Promise<Reply> {
  const timeout = options.timeoutMs ?? 60_000;
  const trust = options.ca === undefined ? {} : { connect: { ca: options.ca } };
  const dispatcher = new Agent({ ...trust, pipelining: 0, connectTimeout: timeout, headersTimeout: timeout, bodyTimeout: timeout });
  const headers: Record<string, string> = { ...options.headers };
  if (options.token !== undefined) headers['authorization'] = `Bearer ${options.token}`;
  if (options.json !== undefined) headers['content-type'] = 'application/json';
  if (options.form !== undefined) headers['content-type'] = 'application/x-www-form-urlencoded';
  if (options.cookie !== undefined) headers['cookie'] = options.cookie;
  const body = options.form === undefined ? jsonOf(options) : new URLSearchParams(options.form).toString();
  try {
    const response = await withoutMsw(() =>
      request(url, {
        dispatcher,
        headers,
        method: options.method ?? (body === undefined ? 'GET' : 'POST'),
        body: body ?? null,
      }),
    );
    return { status: response.statusCode, headers: response.headers, text: await response.body.text() };
  } finally {
    await dispatcher.close();
  }
}
