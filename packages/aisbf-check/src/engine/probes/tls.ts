import { destinationName } from '../../model/key.js';
import type { Destination, TlsRequest } from '../../model/probe-request.js';
import { asNobody, factorsOf } from './http.js';

export const tlsRequest = (to: Destination): TlsRequest => ({
  kind: 'tls',
  key: `TLS handshake with ${destinationName(to)}`,
  effect: 'read',
  factors: factorsOf(to, asNobody),
  to,
});
