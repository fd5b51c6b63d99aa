import { escapeRegExp } from 'es-toolkit';

/** Where an application calls a node. The address may have a path prefix, as behind a reverse proxy. */
export interface NodeAddress {
  /** The node's root, without a trailing slash. */
  readonly url: string;
  /** Matches the root and every URL below it. */
  readonly pattern: RegExp;
  /** Returns the request as the node behind the proxy receives it. */
  withoutPrefix(request: Request): Promise<Request>;
}

/** Matches the end of a client's base URL, `/api/v1` or `/api/u/NAME`, and a trailing slash. The text before it is the node's root. */
const API_PATH = /(?:\/api\/(?:v1|u\/[^/]+))?\/?$/;

/** @throws if the text is not an HTTP URL */
export function nodeAddress(text: string): NodeAddress {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) {
    throw new Error('Failed to mock AISBF: the option url is not an HTTP URL. Please write it like https://aisbf.example.com.');
  }
  const { origin, pathname } = new URL(text);
  const url = origin + pathname.replace(API_PATH, '');
  return {
    url,
    pattern: new RegExp(`^${escapeRegExp(url)}(?:/|$)`),
    async withoutPrefix(request) {
      const { method, headers } = request;
      const body = request.body === null ? null : await request.arrayBuffer();
      return new Request(origin + request.url.slice(url.length), { method, headers, body });
    },
  };
}
