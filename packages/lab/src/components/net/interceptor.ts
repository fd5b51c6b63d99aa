import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Endpoint } from './endpoint.js';

/** Receives the HTTP requests for a server. To pass one on, it sends it to `target()`, which changes with faults and restarts. */
export type Interceptor = (request: IncomingMessage, response: ServerResponse, target: () => Endpoint) => void;

export interface Interceptable {
  /** Hands every request to the interceptor, at the same address. Resolves with a function that removes it. No `revert` does that. */
  intercept(interceptor: Interceptor): Promise<() => Promise<void>>;
}
