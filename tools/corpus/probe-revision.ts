import { z } from 'zod';
import { PROBE_REVISION } from '../../packages/aisbf-check/src/engine/recorded-choices.js';
import { eventsIn } from './pack.js';

const currentStart = z.object({ type: z.literal('run-started'), probes: z.literal(PROBE_REVISION) });

/** Returns whether a record (NDJSON) was made with the probes that a run sends today. */
export function hasCurrentProbes(text: string): boolean {
  const [firstEvent] = eventsIn(/^\{.*/m.exec(text)?.[0] ?? '');
  return currentStart.safeParse(firstEvent).success;
}
