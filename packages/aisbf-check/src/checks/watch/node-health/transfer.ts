import type { Exchange } from '../../../contracts/exchange.js';
import { bodyBytes } from '../../../contracts/http-response.js';
import { detectConstantSlowness } from '../../../patterns/slowness.js';

/** Shorter bodies arrive together with their headers. */
const MIN_LONG_RESPONSE_BYTES = 4000;

/**
 * Returns, for each long response, the time span in which its body arrived. Every span is shifted to start at 0, because
 * `detectConstantSlowness` compares only spans of the same period, and a slow node sends its long responses later than the other nodes.
 */
const transfersOf = (exchanges: readonly Exchange[]) =>
  exchanges.flatMap(({ request, http, fromMs, toMs }) => {
    if (http === undefined || http.incomplete === true || request.chat !== undefined) return [];
    const bytes = bodyBytes(http);
    if (bytes < MIN_LONG_RESPONSE_BYTES) return [];
    const bodyMs = Math.max(0, toMs - fromMs - http.headersMs);
    return [{ bytes, fromMs: 0, toMs: bodyMs }];
  });

/** Detects a link with low bandwidth: even the node's fastest long response transfers slowly, while another node transfers fast. */
export function slowTransferOf(exchanges: readonly Exchange[], otherNodesTraffic: readonly (readonly Exchange[])[]) {
  // A run has few long responses, so 1 must be enough.
  const slow = detectConstantSlowness(transfersOf(exchanges), otherNodesTraffic.flatMap(transfersOf), { minResponses: 1 });
  return slow && { ...slow, bytes: slow.quickest[0]?.bytes ?? 0 };
}
