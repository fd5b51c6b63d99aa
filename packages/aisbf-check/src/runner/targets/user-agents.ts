import { interpretResponse } from '../../contracts/reading.js';
import { destinationName } from '../../model/key.js';
import { wasConnectionDropped } from '../../model/lost-connection.js';
import type { Outcome } from '../../model/observation.js';
import { OPENAI_HEADERS } from '../../model/openai-headers.js';
import { pathRoot } from '../../model/path-root.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** The User-Agent of OpenAI's Python client, which a firewall in front of AISBF is likely to accept. */
const CLIENT_USER_AGENT = OPENAI_HEADERS.Python['user-agent'];
/** A request without an override carries the User-Agent of aisbf-check. */
const OUR_USER_AGENT = undefined;

/** Firewall rules respond with these statuses. */
const FIREWALL_STATUSES: readonly number[] = [400, 401, 403, 404, 406, 418, 451];

/**
 * Control requests are harmless copies of a rejected request, sent with these User-Agents in turn. The order is irregular, so that a
 * failure of every 2nd or 3rd request cannot look like a firewall rule.
 */
const CONTROL_USER_AGENTS = [CLIENT_USER_AGENT, CLIENT_USER_AGENT, OUR_USER_AGENT, OUR_USER_AGENT, CLIENT_USER_AGENT] as const;

type SendControl = (request: HttpRequest, userAgent: string | undefined) => Promise<Outcome>;

/** True if the response has a firewall's status, and comes from a balancer or proxy instead of an AISBF node. */
function isRejectedByFirewall(request: HttpRequest, outcome: Outcome): boolean {
  const response = interpretResponse(request, outcome);
  return FIREWALL_STATUSES.includes(response.status ?? 0) && response.isFromGateway;
}

/** Returns the target, method and start of the path, such as `aisbf-1 GET /api/u`. Firewall rules often apply only to such a scope. */
const scopeOf = ({ to, method, path }: HttpRequest): string => `${destinationName(to)} ${method} ${pathRoot(path)}`;

/** Returns a harmless copy of a read or chat, on a new connection (`fresh`). A write has none. An empty chat reaches no provider. */
function controlFor({ kind, key, factors, to, bearer, method, path, chat, effect }: HttpRequest): HttpRequest | undefined {
  const isWrite = chat === undefined && effect !== 'read';
  if (isWrite) return undefined;
  const emptyBody = method === 'POST' ? { body: {} } : {};
  return { kind, key, factors, to, bearer, method, path, effect: 'read', fresh: true, ...emptyBody };
}

/**
 * Decides whether the User-Agent is why a request is rejected. Every control request with the client's User-Agent must be accepted, and
 * every one with ours must be rejected.
 * @example
 * The five control requests get 200, 200, 403, 403 and 200 from nginx: true. If the first gets 403 too: false, and no more are sent.
 */
async function dependsOnUserAgent(control: HttpRequest, send: SendControl): Promise<boolean> {
  for (const userAgent of CONTROL_USER_AGENTS) {
    const outcome = await send(control, userAgent);
    const isAccepted = outcome.kind === 'answered' && !isRejectedByFirewall(control, outcome);
    const shouldBeAccepted = userAgent === CLIENT_USER_AGENT;
    if (isAccepted !== shouldBeAccepted) return false;
  }
  return true;
}

/**
 * Detects targets whose firewall rejects the User-Agent of aisbf-check, and sends them the User-Agent of a common client instead. If the
 * target accepted our User-Agent earlier in the run, the User-Agent is not the cause, and the rejection is recorded as it is.
 */
export class UserAgents {
  readonly #acceptingScopes = new Set<string>();
  readonly #isUserAgentTheCauseByScope = new Map<string, Promise<boolean>>();
  readonly #switchedTargets = new Set<string>();
  #hasNodeDroppedConnection = false;

  constructor(readonly send: SendControl) {}

  /** Returns the User-Agent to send to the request's target, or undefined for ours. */
  userAgentFor(request: HttpRequest): string | undefined {
    return this.#hasSwitched(request) ? CLIENT_USER_AGENT : OUR_USER_AGENT;
  }

  /**
   * Records the outcome of a request with our User-Agent, and decides whether the User-Agent may be why it failed.
   * @example nginx returns 403 to the first `GET /api/models`: true. If the same target has accepted that request before: false.
   */
  isSuspect(request: HttpRequest, outcome: Outcome): boolean {
    const wasDropped = wasConnectionDropped(outcome);
    if (wasDropped && request.to.kind !== 'balancer') this.#hasNodeDroppedConnection = true;
    const scope = scopeOf(request);
    if (this.#acceptingScopes.has(scope)) return false;
    if (wasDropped) {
      // A balancer may reject a request by closing the connection (nginx: 444). If a node has done so too, it is the network or a ban.
      if (this.#hasNodeDroppedConnection) return false;
      // A dropped write or chat may have taken effect, and must not be sent again.
      return request.effect === 'read';
    }
    if (isRejectedByFirewall(request, outcome)) return true;
    if (outcome.kind === 'answered') this.#acceptingScopes.add(scope);
    return false;
  }

  /** Sends the control requests, once for each scope. Returns true if the target gets the client's User-Agent from now on. */
  async tryClientUserAgent(request: HttpRequest): Promise<boolean> {
    const control = controlFor(request);
    if (control !== undefined && !this.#hasSwitched(request)) {
      const scope = scopeOf(request);
      const isUserAgentTheCause = this.#isUserAgentTheCauseByScope.get(scope) ?? dependsOnUserAgent(control, this.send);
      this.#isUserAgentTheCauseByScope.set(scope, isUserAgentTheCause);
      if (await isUserAgentTheCause) this.#switchedTargets.add(destinationName(request.to));
    }
    return this.#hasSwitched(request);
  }

  #hasSwitched({ to }: HttpRequest): boolean {
    return this.#switchedTargets.has(destinationName(to));
  }
}
