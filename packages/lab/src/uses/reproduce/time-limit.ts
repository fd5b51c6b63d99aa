import { clamp } from 'es-toolkit';

/** A timer with a longer delay fires at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export const abortAfter = (ms: number): AbortSignal => AbortSignal.timeout(clamp(Math.ceil(ms), 0, MAX_TIMER_MS));
