import { z } from 'zod';
import { type Exchange, type ExchangeWithResponse, hasResponse } from '../../../contracts/exchange.js';
import { responseView } from '../../../contracts/http-response.js';

/** The status alone does not show that a client got protected content: see {@link holdsContent}. */
export const successesIn = (exchanges: readonly Exchange[]): readonly ExchangeWithResponse[] =>
  exchanges.filter(hasResponse).filter(({ http: { status } }) => status >= 200 && status < 300);

const jsonObjectSchema = z.record(z.string(), z.unknown());
function fieldsOf({ http }: ExchangeWithResponse): readonly string[] {
  const parsed = jsonObjectSchema.safeParse(responseView(http).json);
  return parsed.success ? Object.keys(parsed.data) : [];
}

/**
 * True if a response contains the protected content. That is so if it has the same body as a response to the owner, or a JSON field name in
 * common. Without any response to the owner, every response from a node counts. A page from a gateway (a proxy before the nodes) never counts.
 */
export function holdsContent(response: ExchangeWithResponse, ownerResponses: readonly ExchangeWithResponse[]): boolean {
  if (response.reading.isFromGateway) return false;
  const fieldNames = new Set(fieldsOf(response));
  return (
    ownerResponses.length === 0 ||
    ownerResponses.some((owner) => owner.http.body === response.http.body || fieldsOf(owner).some((name) => fieldNames.has(name)))
  );
}
