import { z } from 'zod';
import { type Exchange, hasResponse, type Responded } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';

/** Returns the 2xx responses. The status alone does not show that a client got protected content: see {@link holdsContent}. */
export const successesIn = (exchanges: readonly Exchange[]): readonly Responded[] =>
  exchanges.filter(hasResponse).filter(({ http: { status } }) => status >= 200 && status < 300);

const jsonObjectSchema = z.record(z.string(), z.unknown());
const fieldsOf = ({ http }: Responded): readonly string[] => Object.keys(jsonObjectSchema.safeParse(responseView(http).json).data ?? {});

/**
 * True if a response contains the protected content: it has the same body as one of the owner's responses, or shares a JSON field with one.
 * If the owner got no content, any success that comes from a node counts.
 */
export function holdsContent(response: Responded, owners: readonly Responded[]): boolean {
  if (response.reading.isFromGateway) return false;
  const fieldNames = new Set(fieldsOf(response));
  return (
    owners.length === 0 ||
    owners.some((owner) => owner.http.body === response.http.body || fieldsOf(owner).some((name) => fieldNames.has(name)))
  );
}
