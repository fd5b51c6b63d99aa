import { readResponse } from '../../contracts/reading.js';
import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import { pathRoot } from '../../model/path-root.js';
import type { HttpRequest } from '../../model/probe-request.js';

/** As the OpenAI client for Python names itself. */
const APPLICATION = 'OpenAI/Python 1.51.0';

/** Statuses of firewall rules. */
const REFUSALS: readonly number[] = [400, 401, 403, 404, 406, 418, 451];

/** After the refusal: who sends each control. No failure of every second or third request gives this order. */
const CONTROLS = [APPLICATION, APPLICATION, undefined, undefined, APPLICATION] as const;

/** Sends a control; `userAgent` undefined: our own. */
type SendControl = (request: HttpRequest, userAgent: string | undefined) => Promise<Outcome>;

const isDropped = (outcome: Outcome): boolean => outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class);

function isRefused(request: HttpRequest, outcome: Outcome): boolean {
  const reading = readResponse(request, outcome);
  return REFUSALS.includes(reading.status ?? 0) && reading.isFromGateway;
}

/** Rules of a firewall often hold for some paths or methods only. */
const scopeOf = ({ to, method, path }: HttpRequest): string => `${destinationName(to)} ${method} ${pathRoot(path)}`;

/** The same without an effect: a chat without content reaches no provider. */
function controlFor({ kind, key, factors, to, bearer, method, path, chat, effect }: HttpRequest): HttpRequest | undefined {
  if (chat === undefined && effect !== 'read') return undefined;
  return { kind, key, factors, to, bearer, method, path, effect: 'read', fresh: true, ...(method === 'POST' ? { body: {} } : {}) };
}

async function dependsOnUserAgent(control: HttpRequest, send: SendControl): Promise<boolean> {
  for (const userAgent of CONTROLS) {
    const outcome = await send(control, userAgent);
    const isAdmitted = outcome.kind === 'answered' && !isRefused(control, outcome);
    if (isAdmitted !== (userAgent === APPLICATION)) return false;
  }
  return true;
}

/** Finds places that admit only the User-Agents of applications. Where ours was admitted before, a refusal is a ban, and it stands. */
export class UserAgents {
  readonly #admitting = new Set<string>();
  readonly #trials = new Map<string, Promise<boolean>>();
  readonly #forApplications = new Set<string>();
  #mayTryDrops = true;

  constructor(readonly send: SendControl) {}

  /** Undefined: our own. */
  of({ to }: HttpRequest): string | undefined {
    return this.#forApplications.has(destinationName(to)) ? APPLICATION : undefined;
  }

  /** Notes what a request with our own User-Agent got. @returns whether the User-Agent may be the reason */
  isSuspect(request: HttpRequest, outcome: Outcome): boolean {
    // A balancer may close the connection in place of a refusal (nginx: 444). If nodes do, too, it is the network or a ban.
    if (isDropped(outcome) && request.to.kind !== 'balancer') this.#mayTryDrops = false;
    const scope = scopeOf(request);
    if (this.#admitting.has(scope)) return false;
    if (isDropped(outcome)) return this.#mayTryDrops && request.effect === 'read';
    if (isRefused(request, outcome)) return true;
    if (outcome.kind === 'answered') this.#admitting.add(scope);
    return false;
  }

  /** Sends controls, once for such requests. @returns whether the place gets an application's User-Agent from now on */
  async tryApplication(request: HttpRequest): Promise<boolean> {
    const control = controlFor(request);
    if (control !== undefined && this.of(request) === undefined) {
      const trial = this.#trials.get(scopeOf(request)) ?? dependsOnUserAgent(control, this.send);
      this.#trials.set(scopeOf(request), trial);
      if (await trial) this.#forApplications.add(destinationName(request.to));
    }
    return this.of(request) !== undefined;
  }
}
