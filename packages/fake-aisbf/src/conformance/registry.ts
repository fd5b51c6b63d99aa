import type { Behaviour } from './behaviour.js';
import { auth } from './behaviours/auth.js';
import { listings } from './behaviours/listings.js';
import { refusedChats } from './behaviours/refused-chats.js';

/** All conformance tests (behaviours): read-only requests whose responses are compared with those recorded from AISBF releases. */
export const behaviours: readonly Behaviour[] = [...auth, ...listings, ...refusedChats];
