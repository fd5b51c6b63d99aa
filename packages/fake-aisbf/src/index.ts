export type { ClientOptions, FakeAisbf, FakeAisbfOptions } from './standalone/fake-aisbf.js';
export type { ProviderRequest } from './standalone/hosted-providers.js';
export { startFakeAisbf } from './standalone/start-fake-aisbf.js';
export type { Behaviour } from './upstreams/behaviour.js';
export type { ScriptRule } from './upstreams/script.js';
