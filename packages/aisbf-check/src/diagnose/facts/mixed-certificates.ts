import { mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { Destination } from '../../model/probe-request.js';
import { sentExchanges } from './exchanges.js';

/** The codes of Node and OpenSSL for a server's certificate. The first match decides. An alert about our own certificate matches none. */
const CERTIFICATE_ERRORS = [
  ['certificate-expired', /\bCERT_HAS_EXPIRED\b/],
  ['certificate-wrong-name', /\b(?:ERR_TLS_CERT_ALTNAME_INVALID|HOSTNAME_MISMATCH)\b/],
  ['certificate-untrusted', /\b(?:CERT_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_)|too weak/],
] as const;

interface Rejection {
  readonly key: string;
  readonly id: (typeof CERTIFICATE_ERRORS)[number][0];
  readonly message: string;
}

/** An address whose certificate this machine rejected on some connections, and accepted on others. */
export interface MixedAddress {
  readonly to: Destination;
  readonly rejections: readonly [Rejection, ...Rejection[]];
}

function rejectionsOf(key: string, outcome: Outcome | undefined): readonly Rejection[] {
  if (outcome?.kind !== 'unanswered' || outcome.class !== 'tls') return [];
  const [id] = CERTIFICATE_ERRORS.find(([, pattern]) => pattern.test(outcome.message)) ?? [];
  return id === undefined ? [] : [{ key, id, message: outcome.message }];
}

const hasSoundHandshake = (view: RunView, name: string): boolean =>
  view.record.observations.some(({ question, outcome }) => {
    if (question.kind !== 'tls' || destinationName(question.to) !== name || outcome.kind !== 'answered') return false;
    const { answer } = outcome;
    return answer.kind === 'tls' && answer.untrusted === undefined && answer.wrongName === undefined;
  });

/** The check `tls` inspects one handshake for each address, so it may miss a bad instance that other requests reach. */
export function mixedAddresses(view: RunView): readonly MixedAddress[] {
  if (!sentExchanges(view).some(({ lost }) => lost === 'tls')) return [];
  return [...mapByKnownKey(sentExchanges(view), ({ request }) => destinationName(request.to))].flatMap(([name, exchanges]) => {
    const [first, ...others] = exchanges.flatMap(({ request: { key } }) => rejectionsOf(key, view.responses.get(key)?.outcome));
    const to = exchanges[0]?.request.to;
    if (first === undefined || to === undefined) return [];
    const hasWorked = exchanges.some(({ http }) => http !== undefined) || hasSoundHandshake(view, name);
    return hasWorked ? [{ to, rejections: [first, ...others] }] : [];
  });
}
