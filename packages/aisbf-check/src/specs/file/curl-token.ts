import { isTypoOf } from '../../model/did-you-mean.js';
import { CREDENTIAL_NAME } from '../../model/header-names.js';
import { unresolvedIn, type WarnAt, type Word } from './shell-word.js';

/** A header, query parameter or login that a spec does not send, because it may hold a secret. */
export type Credential = Word & { readonly place: 'header' | 'query parameter' | 'login'; readonly name: string };

const BEARER_TOKEN = /^["']?bearer:?\s+\S+$/i;
const TOKEN_NAME = /(api|access|subscription)[-_]?key|^key$|token$|auth|jwt/i;
/** Browsers and Postman add these by themselves, and nodes do not read them in a chat. */
const ADDED_BY_CLIENT = /^(authority|cookie|postman-token|proxy-authorization)$|[cx]srf/;
/** A warning prints only these names, because any other name might itself be a secret. */
const PRINTABLE_NAME =
  /^(x-)?(goog-)?((api|access|auth|idempotency|session)[-_]?(key|token|id)|key|token|cookie|authorisation|authentication)$/i;
/** Matches what people write in place of a secret, such as `***`, `<token>` or `REDACTED`. */
export const MASK = /^(?:[\Wx_]*|[<[{(].*|&lt;.*|[\W_]*(?:redacted|removed|hidden|masked|filtered|omitted|censored|snip)[\W_]*)$/is;

const isAuthorization = ({ place, name }: Credential): boolean => place === 'header' && name === 'authorization';

/**
 * True for the ticket's token under a name that does not suggest one, such as `Autorization`.
 * @param authorization the value of the ticket's Authorization header. Beside it, another bearer token is meant for a gateway.
 */
export function isMisplacedToken({ name, text }: Pick<Credential, 'name' | 'text'>, authorization = text): boolean {
  if (CREDENTIAL_NAME.test(name)) return false;
  return (BEARER_TOKEN.test(text) && text === authorization) || name === 'bearer' || isTypoOf(name.replace(/^x-/, ''), ['authorization']);
}

function holdsToken({ place, name, text }: Credential): boolean {
  if (name === 'cookie') return /(?:^|[;\s])(?:session|(?:api|access|auth)?[-_]?(?:key|token))=/i.test(text);
  return place === 'login' || (TOKEN_NAME.test(name) && !ADDED_BY_CLIENT.test(name));
}

function describe({ place, name }: Credential): string {
  if (place === 'login') return 'a user name and password';
  return PRINTABLE_NAME.test(name) ? `the ${place} ${name.toLowerCase()}` : `this ${place}`;
}

/** True if a mask or a variable stands for the whole value, which may then have begun with `Bearer`. */
function isHidden(value: string): boolean {
  const variable = /^\uE000|^\$/.test(value) ? (unresolvedIn(value) ?? value) : undefined;
  return variable === undefined ? MASK.test(value) : /bearer|header/i.test(variable) || !/token|key/i.test(variable);
}

function mistakeInAuthorization(value: string): string | undefined {
  if (/^Bearer [\s"']/.test(value)) return 'nodes take a quote or a second space for a part of the token, and return 403';
  if (/^Bearer( |\W{3}|$)/.test(value) || isHidden(value)) return undefined;
  return 'nodes return 401 unless this header begins with exactly "Bearer" and a space';
}

/** Warns if a curl command sends its token in a wrong form. The spec sends the token correctly, so it would hide that mistake. */
export function warnOfCredentials(credentials: readonly Credential[], warn: WarnAt): void {
  const warnOfForm = ({ offset }: Credential, mistake: string): void =>
    warn(
      offset,
      `${mistake}. The spec does not repeat this mistake; the application must send "Authorization: Bearer $TOKEN"`,
      'token-form',
    );
  const [authorization, second] = credentials.filter(isAuthorization);
  const mistake = authorization && mistakeInAuthorization(authorization.text);
  if (authorization !== undefined && mistake !== undefined) warnOfForm(authorization, mistake);
  if (second !== undefined && second.text !== authorization?.text)
    warn(second.offset, 'nodes read only the first Authorization header; have the application send one, and keep that one');
  for (const credential of credentials) {
    if (holdsToken(credential) || (authorization === undefined && isMisplacedToken(credential))) {
      if (authorization === undefined) warnOfForm(credential, `nodes do not read ${describe(credential)}, and return 401`);
    } else if (!ADDED_BY_CLIENT.test(credential.name))
      warn(credential.offset, `the spec does not send ${describe(credential)}, which may hold a secret; remove it`);
  }
}
