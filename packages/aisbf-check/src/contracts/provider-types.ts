import { TYPES_WITH_NAME_ERROR } from 'fake-aisbf/releases';
import type { Contract } from './contract.js';

type Quirks = Pick<Contract, 'quirks'>;

/** Only the streams of these types were measured to arrive with their last chunk and `[DONE]`. */
const TYPES_WITH_WHOLE_STREAMS: ReadonlySet<string> = new Set(['kilo', 'kilocode']);

/** True if the release returns 500 for every chat over this provider type, before it calls the provider (docs/internals/aisbf 12.B 1). */
export const failsEveryChat = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('openai-type-fails') && TYPES_WITH_NAME_ERROR.includes(type);

/**
 * True if a streamed chat fails, and thereby makes all nodes suspend the provider for a while (docs/internals/aisbf 12.B 10).
 * @param type the provider's type, or `''` if it is unknown; an unknown provider may be an Ollama provider, so it counts as one
 */
export const isHarmedByStreams = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('ollama-streams-harm') && (type === 'ollama' || type === '');

/** True if the release may drop the last chunk and `[DONE]` from the streams of this provider type (docs/internals/aisbf 12.B 10). */
export const mayEndStreamsEarly = ({ quirks }: Quirks, type: string): boolean =>
  quirks.has('sdk-streams-cut') && !TYPES_WITH_WHOLE_STREAMS.has(type);
