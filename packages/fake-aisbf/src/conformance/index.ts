// The conformance tests send read-only requests to a node, and compare its responses with those recorded from AISBF releases.

export { type Access, classifyAccess } from './access-check.js';
export type { Reply } from './behaviour.js';
export { type Node, responseOf } from './node-client.js';
export { behaviours } from './registry.js';
export { knownReleases, type Release } from './releases.js';
export { steadied } from './steady.js';
export { type Departure, type Gap, type Likeness, likest, look, type Sight, tellingApart, userUnknown } from './verify.js';
