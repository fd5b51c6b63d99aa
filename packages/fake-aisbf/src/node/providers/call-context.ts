import type { ProviderConfig } from '../config.js';
import type { FakeNode } from '../node.js';
import type { ProviderState } from '../provider-state.js';

/** The context that the Ollama and SDK clients need to call one provider. */
export interface ProviderCallContext {
  readonly node: FakeNode;
  readonly id: string;
  readonly config: ProviderConfig;
  readonly state: ProviderState;
}
