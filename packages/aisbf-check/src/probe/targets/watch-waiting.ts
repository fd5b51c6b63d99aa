import { uniq } from 'es-toolkit';
import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** A healthy component responds to a read well within this time. */
const NOTICE_AFTER_MS = 3000;
const CHECK_EVERY_MS = 500;

/** Called once for each component that has left a read without a response for so many seconds. */
export type OnWaiting = (components: readonly string[], seconds: number) => void;

/** Called repeatedly with everything that the run has been waiting for since seconds, chats included. It is called once with an empty list when that ends. */
export type OnPending = (descriptions: readonly string[]) => void;

/** Returns the component that a read goes to, or nothing for a probe that may take long on a healthy cluster. */
function componentOfRead(request: ProbeRequest): string | [] {
  if (request.kind === 'sql') return 'MySQL';
  if (request.kind === 'redis') return request.op.name === 'watched' ? [] : 'Redis';
  return request.kind === 'http' && request.method === 'GET' ? destinationName(request.to) : [];
}

function describePending(request: ProbeRequest): string | [] {
  if (request.kind !== 'http') return componentOfRead(request);
  const target = destinationName(request.to);
  if (request.chat === undefined) return target;
  const [provider, anotherProvider] = request.chat.providers ?? [];
  return provider === undefined || anotherProvider !== undefined ? `a chat on ${target}` : `${provider} on ${target}`;
}

/**
 * Reports what keeps the run waiting. Only the time-out will show whether a component hangs or is slow, but the user can already look at it.
 *
 * @param waitingFor returns the probes that were sent at least `ms` ago and have no response
 */
export function watchWaiting(
  waitingFor: (ms: number) => readonly ProbeRequest[],
  { onWaiting, onPending }: { readonly onWaiting?: OnWaiting | undefined; readonly onPending?: OnPending | undefined },
): Disposable | undefined {
  if (onWaiting === undefined && onPending === undefined) return undefined;
  const reported = new Set<string>();
  let wasPending = false;
  const timer = setInterval(() => {
    const requests = waitingFor(NOTICE_AFTER_MS);
    const newComponents = uniq(requests.flatMap(componentOfRead)).filter((name) => !reported.has(name));
    for (const name of newComponents) reported.add(name);
    if (newComponents.length > 0) onWaiting?.(newComponents.toSorted(), NOTICE_AFTER_MS / 1000);
    const pending = uniq(requests.flatMap(describePending)).toSorted();
    if (pending.length > 0 || wasPending) onPending?.(pending);
    wasPending = pending.length > 0;
  }, CHECK_EVERY_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
