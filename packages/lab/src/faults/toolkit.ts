/** `aisbf-check/lab/faults`. Built-in faults import nothing else of the lab, so that users can copy them. */

export { holdPort, type PortHold } from 'fake-aisbf/net';
export { DEFAULT_RELEASE, releaseBefore } from 'fake-aisbf/releases';
export { type Behaviour, REVOKED_API_KEY } from 'fake-aisbf/upstreams';
export { logInToDashboard } from '../dashboard.js';
export { NODE_PORT, type NodeExtras } from '../docker/docker-node.js';
export { assertDirectLink, inspectNodeContainer, labContainers, nodeContainerControls } from '../docker/faults/lab-containers.js';
export { providerJson } from '../files/build-setup.js';
export { type ClusterIdentity, MAX_BODY_BYTES } from '../files/cluster-document.js';
export type { NodeSetup, RotationJson } from '../files/node-files.js';
export { productionSeed, schemaSeed, sqlStringLiteral } from '../files/seed-sql.js';
export type { Expected, Lab } from '../lab.js';
export type { LabNode, NodeWorker, SecondMysql } from '../lab-parts.js';
export { startConcurrencyLimitProxy } from '../net/busy-front.js';
export { urlCachingMiddleware } from '../net/caching-hop.js';
export type { Endpoint } from '../net/endpoint.js';
export { type BalancerMiddleware, bufferRequest } from '../net/hop.js';
export type { ListeningServer } from '../net/http-server.js';
export { duplicatingMiddleware } from '../net/repeating-hop.js';
export { tokenCheckPath } from '../ready.js';
export { type Reply, send } from '../send.js';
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
} from '../spec/spec.js';
export type { Mariadb } from '../stores/mariadb.js';
export { type NodeTlsProxy, putBehindTls, removeTlsProxies } from './behind-tls.js';
export { defineFault, type Fault, splitNodeProviderTarget } from './define-fault.js';
export { deleteRedisKeys } from './delete-redis-keys.js';
export { editIdentity, findDeclaredIdentity } from './edit-identity.js';
export { expectedFinding, expectedWarning, suspect, symptoms } from './expect.js';
export type { FaultContext, FaultDefinition, FaultEvidence } from './fault-definition.js';
export {
  addBalancerProxy,
  addNodeProxy,
  addProxiesEverywhere,
  removeBalancerProxy,
  removeNodeProxy,
  removeProxiesEverywhere,
} from './faulty-proxies.js';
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
} from './lab-access.js';
export { hasQuirk, hostOfProvider, rankedProviders } from './lab-providers.js';
export { rankedRotations, rotationIdOf, rotationWorks, sparesFor } from './lab-rotations.js';
export { createHeldSessions, type HeldSessions, tryNodeLogin } from './mysql-sessions.js';
export { isApiUser, need, needs } from './needs.js';
export { tryTlsHandshake } from './observe/certificate.js';
export { defaultLabProvider, requestWithUserToken, sendUniqueChat, summarizeReply } from './observe/chat.js';
export { mysqlAccountsUsedBy } from './observe/database.js';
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
export { acceptsConnections, probeTcpPort } from './observe/tcp.js';
export { sampleBalancerStatuses } from './observe/through-balancer.js';
export { parseRoute } from './parse-route.js';
export { plannedSetup, redisPrefixes } from './planned-setup.js';
export { clearProviderCooldown, defineProviderFault } from './provider-fault.js';
export { proveRedisRefusesWrites } from './redis-refuses.js';
export { defineRefusingProviderFault } from './refusing-provider.js';
export { type BackgroundTask, repeatInBackground } from './repeat-in-background.js';
export type { Refusal, Requirement } from './requirement.js';
export { allNodes, allNodesIfAtLeast, onlyTargetNode } from './select-nodes.js';
export {
  withCacheInSqlite,
  withoutFallbackFor,
  withoutKey,
  withoutProvider,
  withoutSelectionModelsOn,
  withResponsePrefix,
} from './setup-edits.js';
export { delayAboveLatencyLimitMs } from './slowness.js';
export { cutMysql, restoreMysql, stopAndDeleteSqlite } from './sqlite-fallback.js';
