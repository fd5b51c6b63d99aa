import { uniq } from 'es-toolkit';
import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** A healthy component responds to a read well within this time. */
const NOTICE_AFTER_MS = 3000;
const CHECK_EVERY_MS = 500;

/** Called with the components that have not responded to a read for `seconds`. Each component is reported once. */
export type OnWaiting = (components: readonly string[], seconds: number) => void;

/** Called repeatedly with all reads and chats that have been waiting for seconds. When the waiting ends, it is called once with an empty list. */
export type OnPending = (descriptions: readonly string[]) => void;

/** Returns the component that a read goes to, or undefined for a probe that may take long on a healthy cluster. */
function componentOfRead(request: ProbeRequest): string | undefined {
  if (request.kind === 'sql') return 'MySQL';
  // The operation `watched` deliberately waits until a background poll of Redis has ended.
  if (request.kind === 'redis') return request.op.name === 'watched' ? undefined : 'Redis';
  return request.kind === 'http' && request.method === 'GET' ? destinationName(request.to) : undefined;
}

function describePending(request: ProbeRequest): string | undefined {
  if (request.kind !== 'http') return componentOfRead(request);
  const target = destinationName(request.to);
  if (request.chat === undefined) return target;
  const [provider, anotherProvider] = request.chat.providers ?? [];
  return provider === undefined || anotherProvider !== undefined ? `a chat on ${target}` : `${provider} on ${target}`;
}

/** Reports what keeps the run waiting, so that the user can investigate before the time-out. */
export function watchWaiting(
  waitingFor: (ms: number) => readonly ProbeRequest[],
  { onWaiting, onPending }: { readonly onWaiting?: OnWaiting | undefined; readonly onPending?: OnPending | undefined },
): Disposable | undefined {
  if (onWaiting === undefined && onPending === undefined) return undefined;
  const reported = new Set<string>();
  let wasPending = false;
  const timer = setInterval(() => {
    const requests = waitingFor(NOTICE_AFTER_MS);
    const components = requests.map(componentOfRead).filter((name) => name !== undefined);
    const newComponents = uniq(components).filter((name) => !reported.has(name));
    for (const name of newComponents) reported.add(name);
    if (newComponents.length > 0) onWaiting?.(newComponents.toSorted(), NOTICE_AFTER_MS / 1000);
    const descriptions = requests.map(describePending).filter((text) => text !== undefined);
    const pending = uniq(descriptions).toSorted();
    if (pending.length > 0 || wasPending) onPending?.(pending);
    wasPending = pending.length > 0;
  }, CHECK_EVERY_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
