import { nodesOf, text } from '../../judge/result-queries.js';
import {
  diagnoseAgain,
  doctorAgain,
  probeAtOnce,
  probeBalancer,
  probeChat,
  probeHealth,
  probeHealthOften,
  probeLength,
  probeLong,
  probeMisdelivery,
  probeOften,
  probeTokenOften,
  redisCli,
  scanKeys,
  showCertificate,
} from '../describe/follow-up.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import type { Match } from './scopes.js';

/** `next: NAME argument` in a page. Undefined leaves it to the default: the request that failed. */
export const NEXT_COMMANDS: Readonly<Record<string, (match: Match, argument: string) => string | undefined>> = {
  request: () => undefined,
  /** For a result that stands on the requests of other checks. */
  'whole-run': ({ view }) => diagnoseAgain(view, {}),
  doctor: ({ view }) => doctorAgain(view),
  health: ({ view, nodes }) => probeHealth(view, nodes[0] ?? nodesOf(view)[0] ?? ''),
  'health-often': ({ view, nodes: [node = ''] }) => probeHealthOften(view, node),
  'root-often': ({ view, nodes: [node = ''] }) => probeOften(view, node),
  'token-often': ({ view, nodes: [node = ''] }) => probeTokenOften(view, node),
  'long-response': ({ view, nodes: [node = ''] }) => probeLong(view, node),
  'at-once': ({ view, nodes: [node = ''] }, limit) => probeAtOnce(view, node, 4 * (Number(limit) + 1)),
  upstreams: ({ view }) => probeBalancer(view, 2 * nodesOf(view).length + 2),
  'redis-cli': ({ view }, command) => redisCli(view, command),
  keys: ({ view }, pattern) => scanKeys(view, pattern),
  certificate: ({ view, failures: [first] }) => first && showCertificate(view, first.cell),
  'read-as-stranger': ({ view, failures: [first] }) => first && probeMisdelivery(view, text(first, 'owner'), text(first, 'path') ?? ''),
  chat({ view, failures: [first] }) {
    const exchange = first && decisiveExchange(view, first);
    return exchange && probeChat(view, exchange.request);
  },
  length({ view, failures }) {
    const requests = failures.flatMap(({ verdict }) => view.seen.get(verdict.evidence[0] ?? '')?.question ?? []);
    // A chat is not sent again without need.
    const read = requests.find((request) => request.kind === 'http' && request.method === 'GET');
    return read?.kind === 'http' ? probeLength(view, read) : undefined;
  },
};
