import { uniq } from 'es-toolkit';
import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** A healthy component responds to a read well within this time. */
const NOTICE_AFTER_MS = 3000;
const CHECK_EVERY_MS = 500;

/** Prints a one-time notice. It is called with the components that have not responded to a read for `seconds`, each only once in a run. */
export type OnWaiting = (components: readonly string[], seconds: number) => void;

/**
 * Updates the progress line. It is called repeatedly with all requests that have been waiting for seconds, chats included. When the waiting
 * ends, it is called once with an empty list.
 */
export type OnPending = (descriptions: readonly string[]) => void;

/** Returns the component that a read goes to, or undefined for a probe that may take long on a healthy cluster. */
function componentOfRead(request: ProbeRequest): string | undefined {
  if (request.kind === 'sql') return 'MySQL';
  // The operation `watched` deliberately waits until a background poll of Redis has ended.
  if (request.kind === 'redis') return request.op.name === 'watched' ? undefined : 'Redis';
  return request.kind === 'http' && request.method === 'GET' ? destinationName(request.to) : undefined;
}

/** Names what a request waits for, such as `MySQL`, `aisbf-1`, `alpha on aisbf-1` or `a chat on aisbf-1`. */
function describePending(request: ProbeRequest): string | undefined {
  if (request.kind !== 'http') return componentOfRead(request);
  const target = destinationName(request.to);
  if (request.chat === undefined) return target;
  const { providers } = request.chat;
  return providers?.length === 1 ? `${providers[0]} on ${target}` : `a chat on ${target}`;
}

/**
 * Reports what keeps the run waiting, so that the user can investigate before the time-out.
 * @example An SQL query stalls. After 3 s, `onWaiting(['MySQL'], 3)` is called once, and `onPending(['MySQL'])` every 500 ms.
 */
export function watchWaiting(
  inFlightForAtLeast: (ms: number) => readonly ProbeRequest[],
  { onWaiting, onPending }: { readonly onWaiting?: OnWaiting | undefined; readonly onPending?: OnPending | undefined },
): Disposable | undefined {
  if (onWaiting === undefined && onPending === undefined) return undefined;

  const announced = new Set<string>();
  function announceNewComponents(requests: readonly ProbeRequest[]): void {
    const components = uniq(requests.flatMap((request) => componentOfRead(request) ?? []));
    const newComponents = components.filter((name) => !announced.has(name));
    for (const name of newComponents) announced.add(name);
    if (newComponents.length > 0) onWaiting?.(newComponents.toSorted(), NOTICE_AFTER_MS / 1000);
  }

  let wasPending = false;
  function updateProgress(requests: readonly ProbeRequest[]): void {
    const descriptions = uniq(requests.flatMap((request) => describePending(request) ?? []));
    const isPending = descriptions.length > 0;
    if (isPending || wasPending) onPending?.(descriptions.toSorted());
    wasPending = isPending;
  }

  const timer = setInterval(() => {
    const requests = inFlightForAtLeast(NOTICE_AFTER_MS);
    announceNewComponents(requests);
    updateProgress(requests);
  }, CHECK_EVERY_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
