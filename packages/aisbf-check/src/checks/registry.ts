import type { Check } from '../engine/check.js';
import { authMatrix } from './audit/auth-matrix/check.js';
import { configConvergence } from './audit/config-convergence/check.js';
import { crossOrigin } from './audit/cross-origin/check.js';
import { dashboardSession } from './audit/dashboard-session/check.js';
import { isolation } from './audit/isolation/check.js';
import { privateResponses } from './audit/private-responses/check.js';
import { requestSize } from './audit/request-size/check.js';
import { revocation } from './audit/revocation/check.js';
import { separateProcesses } from './audit/separate-processes/check.js';
import { spreadLimit } from './audit/spread-limit/check.js';
import { streaming } from './audit/streaming/check.js';
import { clockSkew } from './verify/clock-skew/check.js';
import { consistency } from './verify/consistency/check.js';
import { cost } from './verify/cost/check.js';
import { databaseState } from './verify/database-state/check.js';
import { duplicateChats } from './verify/duplicate-chats/check.js';
import { identities } from './verify/identities/check.js';
import { latency } from './verify/latency/check.js';
import { migrationLevel } from './verify/migration-level/check.js';
import { nodeHealth } from './verify/node-health/check.js';
import { nodeModels } from './verify/node-models/check.js';
import { prefixIsolation } from './verify/prefix-isolation/check.js';
import { routeMatrix } from './verify/route-matrix/check.js';
import { sameInventory } from './verify/same-inventory/check.js';
import { sameUserConfig } from './verify/same-user-config/check.js';
import { sameVersion } from './verify/same-version/check.js';
import { sharedCache } from './verify/shared-cache/check.js';
import { sharedDatabase } from './verify/shared-database/check.js';
import { specs } from './verify/specs/check.js';
import { tls } from './verify/tls/check.js';
import { balancerParity } from './watch/balancer-parity/check.js';
import { redisHealth } from './watch/redis-health/check.js';

/** The checks are ordered from a single node's own responses to what a client sees. */
const builtIn = [
  nodeHealth,
  nodeModels,
  clockSkew,
  tls,
  separateProcesses,
  identities,
  authMatrix,
  revocation,
  dashboardSession,
  sameInventory,
  sameVersion,
  consistency,
  databaseState,
  sharedDatabase,
  migrationLevel,
  sameUserConfig,
  configConvergence,
  redisHealth,
  sharedCache,
  prefixIsolation,
  isolation,
  balancerParity,
  privateResponses,
  requestSize,
  crossOrigin,
  routeMatrix,
  duplicateChats,
  latency,
  cost,
  streaming,
  spreadLimit,
  specs,
] as const;

export const allChecks: readonly Check[] = builtIn;

type KindOf<C> = C extends Check<infer K> ? K : never;

/** The union of the result codes and data of all built-in checks. */
export type BuiltInKind = KindOf<(typeof builtIn)[number]>;

const checksById = new Map(allChecks.map((check) => [check.id, check]));

export const checkById = (id: string): Check | undefined => checksById.get(id);
