/** `aisbf-check/lab/faults`. Built-in faults import nothing else of the lab, so that users can copy them. */

export { holdPort, type PortHold } from 'fake-aisbf/net';
export { DEFAULT_RELEASE, releaseBefore, releasesWith } from 'fake-aisbf/releases';
export { type Behaviour, DENIED_MODEL, REVOKED_API_KEY } from 'fake-aisbf/upstreams';
export { startConcurrencyLimitProxy } from '../components/net/busy-front.js';
export { urlCachingMiddleware } from '../components/net/caching-hop.js';
export type { Endpoint } from '../components/net/endpoint.js';
export type { BalancerMiddleware } from '../components/net/hop.js';
export { bufferRequest, sendError } from '../components/net/http-proxy.js';
export type { ListeningServer } from '../components/net/http-server.js';
export { duplicatingMiddleware } from '../components/net/repeating-hop.js';
export { acceptsConnections, probeTcpPort } from '../components/net/tcp.js';
export { logInToDashboard } from '../components/nodes/dashboard.js';
export { deleteProviderLocks } from '../components/nodes/provider-locks.js';
export { tokenCheckPath } from '../components/nodes/ready.js';
export type { Mariadb } from '../components/stores/mariadb.js';
export { NODE_PORT, type NodeExtras } from '../engines/docker/docker-node.js';
export { providerJson } from '../generated-files/build-setup.js';
export { type ClusterIdentity, MAX_BODY_BYTES } from '../generated-files/cluster-document.js';
export type { NodeSetup, RotationJson } from '../generated-files/node-files.js';
export { productionSeed, schemaSeed, sqlStringLiteral } from '../generated-files/seed-sql.js';
export type { Expected, Lab } from '../model/lab.js';
export type { LabNode, NodeWorker, SecondMysql } from '../model/lab-parts.js';
export { LabNotStarted } from '../support/errors.js';
export { type Reply, send } from '../support/send.js';
export { type WaitOptions, waitUntil } from '../support/wait-until.js';
export { hasQuirk } from '../topology/has-quirk.js';
export {
  identityOf,
  type LabSpec,
  nodeOf,
  providerOf,
  routeOf,
  routesOfNode,
  type SpecIdentity,
  type SpecProvider,
  type SpecRotation,
  type SpecRoute,
} from '../topology/spec.js';
export { defineFault, type Fault, splitNodeProviderTarget } from './define-fault.js';
export { expectedFinding, expectedWarning, suspect, symptoms } from './expect.js';
export type { FaultContext, FaultDefinition, FaultEvidence } from './fault-definition.js';
export { type NodeTlsProxy, putBehindTls, removeTlsProxies } from './helpers/behind-tls.js';
export { deleteRedisKeys } from './helpers/delete-redis-keys.js';
export { editIdentity, findDeclaredIdentity } from './helpers/edit-identity.js';
export {
  addBalancerProxy,
  addNodeProxy,
  addProxiesEverywhere,
  removeBalancerProxy,
  removeNodeProxy,
  removeProxiesEverywhere,
} from './helpers/faulty-proxies.js';
export {
  countProviderCalls,
  directEndpoint,
  labGlobalToken,
  labTempDir,
  nodeUrls,
  onLabStop,
  providerEndpoint,
  removeBalancerMiddleware,
  restoreProvider,
  setBalancerMiddleware,
  setProviderBehaviour,
} from './helpers/lab-access.js';
export { assertDirectLink, inspectNodeContainer, labContainers, nodeContainerControls } from './helpers/lab-containers.js';
export { hostOfProvider, rankedProviders } from './helpers/lab-providers.js';
export { rankedRotations, rotationIdOf, rotationWorks, sparesFor } from './helpers/lab-rotations.js';
export { createHeldSessions, type HeldSessions, tryNodeLogin } from './helpers/mysql-sessions.js';
export { parseRoute } from './helpers/parse-route.js';
export { plannedSetup, redisPrefixes } from './helpers/planned-setup.js';
export { clearProviderCooldown, defineProviderFault } from './helpers/provider-fault.js';
export { proveRedisRefusesWrites } from './helpers/redis-refuses.js';
export { defineRefusingProviderFault } from './helpers/refusing-provider.js';
export { type BackgroundTask, repeatInBackground } from './helpers/repeat-in-background.js';
export { allNodes, allNodesIfAtLeast, onlyTargetNode } from './helpers/select-nodes.js';
export {
  withCacheInSqlite,
  withoutFallbackFor,
  withoutKey,
  withoutProvider,
  withoutSelectionModelsOn,
  withResponsePrefix,
} from './helpers/setup-edits.js';
export { delayAboveLatencyLimitMs } from './helpers/slowness.js';
export { cutMysql, restoreMysql, stopAndDeleteSqlite } from './helpers/sqlite-fallback.js';
export { isApiUser, need, needs } from './needs.js';
export { tryTlsHandshake } from './observe/certificate.js';
export { defaultLabProvider, requestWithUserToken, sendUniqueChat, summarizeReply } from './observe/chat.js';
export { mysqlAccountsUsedBy } from './observe/database.js';
export { PROVABLE_DELAYS, proveDelay } from './observe/delay.js';
export { differsFromSomeNode } from './observe/differs-from-some-node.js';
export { idsOnDisk, readNodeFile } from './observe/files.js';
export { statusOfLargeRequest } from './observe/large-request.js';
export { watchMysql } from './observe/mysql-log.js';
export { deleteSqliteFile, proveUsesSqlite } from './observe/on-sqlite.js';
export { readRedisCounter } from './observe/redis-counters.js';
export { responseKeysWrittenByHost, watchRedis } from './observe/redis-monitor.js';
export { measureRootLatencyMs, replyWithin } from './observe/reply.js';
export { formatKeyList, hasResponsePrefix, keysWrittenBy } from './observe/response-keys.js';
export { sendsAnyData } from './observe/sends-any-data.js';
export { countStreamChunks, isStreamComplete } from './observe/stream.js';
export { sampleBalancerStatuses } from './observe/through-balancer.js';
export type { Refusal, Requirement } from './requirement.js';
