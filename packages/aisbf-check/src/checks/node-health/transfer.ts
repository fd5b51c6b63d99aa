import type { Exchange } from '../../contracts/exchange.js';
import { bodyBytes } from '../../contracts/http-response.js';
import { detectConstantSlowness } from '../../patterns/slowness.js';

/** Shorter bodies arrive together with their headers. */
const MIN_LONG_RESPONSE_BYTES = 4000;

/**
 * Returns how long the body of each long response took to arrive, as a time span. `detectConstantSlowness` compares spans that cover the same period.
 * A slow node gets to its long responses later than the other nodes, so every span is shifted to start at 0.
 */
const transfersOf = (exchanges: readonly Exchange[]) =>
  exchanges.flatMap(({ request, http, fromMs, toMs }) => {
    if (http === undefined || http.incomplete === true || request.chat !== undefined) return [];
    const bytes = bodyBytes(http);
    if (bytes < MIN_LONG_RESPONSE_BYTES) return [];
    const bodyMs = Math.max(0, toMs - fromMs - http.headersMs);
    return [{ bytes, fromMs: 0, toMs: bodyMs }];
  });

/** Detects a link with low bandwidth: even the node's fastest long response transfers slowly, while those of another node do not. */
export function slowTransferOf(exchanges: readonly Exchange[], otherNodesTraffic: readonly (readonly Exchange[])[]) {
  // A run has few long responses, so a single one is enough (`fewest`).
  const slow = detectConstantSlowness(transfersOf(exchanges), otherNodesTraffic.flatMap(transfersOf), { fewest: 1 });
  return slow && { ...slow, bytes: slow.quickest[0]?.bytes ?? 0 };
}
