import type { Topic } from '../recording.js';
import { auth, authOff } from './auth.js';
import { allFail, direct, failures, rateLimited, rotations, streams, unreachable, users, validation } from './chat.js';
import { listings, userListings } from './listings.js';

/** Harmless topics come first. Each gets a fresh node, so order matters only within a topic. */
export const topics: readonly Topic[] = [
  auth,
  listings,
  userListings,
  validation,
  direct,
  rotations,
  users,
  streams,
  failures,
  allFail,
  rateLimited,
  unreachable,
  authOff,
];
