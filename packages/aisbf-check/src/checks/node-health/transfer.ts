import type { Exchange } from '../../contracts/exchange.js';
import { bodyBytes } from '../../contracts/http-response.js';
import { slownessOf } from '../../patterns/slowness.js';

/** Shorter bodies arrive together with their headers. */
const MIN_LONG_RESPONSE_BYTES = 4000;

/** Returns the time from the headers to the end of each long response. All spans start at 0, because a slow node gets to them later than others. */
const transfersOf = (sent: readonly Exchange[]) =>
  sent.flatMap(({ request, http, fromMs, toMs }) => {
    if (http === undefined || http.incomplete === true || request.chat !== undefined) return [];
    const bytes = bodyBytes(http);
    return bytes < MIN_LONG_RESPONSE_BYTES ? [] : { bytes, fromMs: 0, toMs: Math.max(0, toMs - fromMs - http.headersMs) };
  });

/** Detects a link with low bandwidth: even the node's fastest long response transfers slowly, while those of another node do not. */
export function slowTransferOf(exchanges: readonly Exchange[], others: readonly (readonly Exchange[])[]) {
  const slow = slownessOf(transfersOf(exchanges), others.flatMap(transfersOf), { fewest: 1 });
  return slow && { ...slow, bytes: slow.quickest[0]?.bytes ?? 0 };
}
