import type { Context } from 'hono';
import type { Session } from './auth.js';

/** The authentication middleware sets `session`. */
export interface NodeHonoEnv {
  Variables: { session: Session };
}

export type NodeContext = Context<NodeHonoEnv>;
