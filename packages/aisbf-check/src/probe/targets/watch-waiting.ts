import { destinationName } from '../../model/key.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** A healthy component responds to a read well within it. */
const SILENT_MS = 3000;
const CHECK_EVERY_MS = 500;

/** Told the components with a read that has had no response for so many seconds. */
export type OnWaiting = (components: readonly string[], seconds: number) => void;

/** Undefined: the probe takes long by its nature. */
function componentOf(request: ProbeRequest): string | undefined {
  if (request.kind === 'sql') return 'MySQL';
  if (request.kind === 'redis') return request.op.name === 'watched' ? undefined : 'Redis';
  return request.kind === 'http' && request.method === 'GET' ? destinationName(request.to) : undefined;
}

/**
 * Names each component that keeps the run waiting, once. Whether it hangs or is slow shows only at the time-out, but where to look is known now.
 *
 * @param waitingFor gives the probes that were sent at least so long ago and have no response
 */
export function watchSilences(waitingFor: (ms: number) => readonly ProbeRequest[], onWaiting: OnWaiting): Disposable {
  const named = new Set<string>();
  const timer = setInterval(() => {
    const silent = new Set(waitingFor(SILENT_MS).flatMap((request) => componentOf(request) ?? []));
    const added = [...silent].filter((name) => !named.has(name));
    for (const name of added) named.add(name);
    if (added.length > 0) onWaiting(added.toSorted(), SILENT_MS / 1000);
  }, CHECK_EVERY_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
