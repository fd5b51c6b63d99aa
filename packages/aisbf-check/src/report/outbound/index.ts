export { environmentProxy } from './environment-proxy.js';
export { proxyAgents } from './proxy-agents.js';
export { startTimeLimit, type TimeLimit, withRetries } from './retries.js';
export { type SendContext, sendRequest } from './send-request.js';
export { causeAndAdvice, causeOf, ServiceError } from './service-error.js';
