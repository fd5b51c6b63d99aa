import type { Limits } from '../../src/cluster-file/cluster.js';

/** Placeholder limits for tests that evaluate responses but send no request. Only the limits that checks read have realistic values. */
export const NO_LIMITS: Limits = {
  connectTimeoutMs: 1,
  headersTimeoutMs: 1,
  bodyTimeoutMs: 1,
  requestTimeoutMs: 1,
  maxBodyBytes: 1,
  perNode: 1,
  inAll: 1,
  storeTimeoutMs: 1,
  maxScannedKeys: 1,
  maxClockSkewMs: 5_000,
  observeMs: 0,
  minCertificateDays: 14,
};
