import { authMatrix } from './auth-matrix/check.js';
import { balancerParity } from './balancer-parity/check.js';
import { clockSkew } from './clock-skew/check.js';
import { configConvergence } from './config-convergence/check.js';
import { consistency } from './consistency/check.js';
import type { Check } from './core/check.js';
import { cost } from './cost/check.js';
import { crossOrigin } from './cross-origin/check.js';
import { dashboardSession } from './dashboard-session/check.js';
import { databaseState } from './database-state/check.js';
import { duplicateChats } from './duplicate-chats/check.js';
import { identities } from './identities/check.js';
import { isolation } from './isolation/check.js';
import { latency } from './latency/check.js';
import { migrationLevel } from './migration-level/check.js';
import { nodeHealth } from './node-health/check.js';
import { nodeModels } from './node-models/check.js';
import { prefixIsolation } from './prefix-isolation/check.js';
import { privateResponses } from './private-responses/check.js';
import { redisHealth } from './redis-health/check.js';
import { requestSize } from './request-size/check.js';
import { revocation } from './revocation/check.js';
import { routeMatrix } from './route-matrix/check.js';
import { sameInventory } from './same-inventory/check.js';
import { sameUserConfig } from './same-user-config/check.js';
import { sameVersion } from './same-version/check.js';
import { separateProcesses } from './separate-processes/check.js';
import { sharedCache } from './shared-cache/check.js';
import { sharedDatabase } from './shared-database/check.js';
import { specs } from './specs/check.js';
import { spreadLimit } from './spread-limit/check.js';
import { streaming } from './streaming/check.js';
import { tls } from './tls/check.js';

/** The checks are ordered from a single node's own responses to what a client sees. Add a new check here. */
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

/** Every check of this package. */
export const allChecks: readonly Check[] = builtIn;

type KindOf<C> = C extends Check<infer K> ? K : never;

/** The union of the result codes and data of all built-in checks. */
export type BuiltInKind = KindOf<(typeof builtIn)[number]>;

/** Returns the built-in check with this id, if there is one. */
export const checkById = (id: string): Check | undefined => allChecks.find((check) => check.id === id);
