import type { ChatHarm } from '../model/probe-request.js';

// How a node counts a provider's failures (docs/internals/aisbf 8). A completed chat sets the count to 0.

/** At this count, a node starts a cooldown: all nodes stop calling the provider for a while, for applications too. */
export const COOLDOWN_FAILURES = 3;
export const DEFAULT_COOLDOWN_SECONDS = 300;

type Chat = Pick<ChatHarm, 'kind' | 'stream'>;

/** The count of a chat that the provider rejects, as with status 400. A route then tries its next member, and counts once less. */
export const failuresIfRejected = ({ kind, stream }: Chat): number => (kind === 'direct' ? 2 : 1) + (stream ? 1 : 0);

/** The count of a chat whose provider is down or out of reach. A route tries such a member twice. */
export const failuresIfBroken = ({ kind, stream }: Chat): number => (kind === 'direct' ? 1 : 2) * (stream ? 3 : 2);
