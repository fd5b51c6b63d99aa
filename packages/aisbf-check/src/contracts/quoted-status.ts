import type { ChatMeaning } from './contract.js';

/** Matches a provider's status as a node quotes it: `Error code: 404 - ...`, `Client error '404 Not Found' for url ...`, `... error (404)`. */
const QUOTED_STATUS = /(?:Error code: |(?:(?:Client|Server) error|Redirect response) '|error \()(\d{3})/;

/** Returns the provider's HTTP status that a node's error message quotes, or 0 if it quotes none. */
export const quotedStatusIn = (text: string): number => Number(QUOTED_STATUS.exec(text)?.[1] ?? 0);

/** A healthy provider returns these at times, and they show that the node has reached it. An outbound proxy returns 502 to 504. */
const STRAY_STATUSES = [429, 500, 529];

export const mayBeStrayError = ({ code, detail }: ChatMeaning): boolean =>
  code === 'upstream-rate-limited' || STRAY_STATUSES.includes(quotedStatusIn(detail));
