import type { Json } from '../node/json.js';
import type { UpstreamCall, UpstreamClient, UpstreamStream } from '../node/upstream-client.js';
import { UpstreamError } from '../node/upstream-error.js';
import { type Behaviour, parseBehaviour } from '../upstreams/behaviour.js';
import { createProviderFetchHandler } from '../upstreams/handlers.js';
import { ProviderState } from '../upstreams/provider-state.js';
import { type ConfiguredNames, routeRuleProblems } from '../upstreams/route-rules.js';
import { parseScript, type ScriptRule } from '../upstreams/script.js';

/** A completion or embedding request that a provider received. */
export interface ProviderRequest {
  /** The provider's id in the configuration. */
  readonly provider: string;
  readonly path: string;
  /** The body as the node sent it: `model`, `messages`, `temperature`, `tools` and so on. */
  readonly body: { readonly [key: string]: Json | undefined };
}

/** Fake providers that run in the node's own process. They receive every provider call, whatever its address. */
export interface HostedProviders {
  readonly client: UpstreamClient;
  /** Oldest first. */
  readonly requests: readonly ProviderRequest[];
  /** @param provider the id of one provider; the default is all providers */
  behave(behaviour: Behaviour, provider?: string): void;
  script(rules: readonly ScriptRule[]): void;
}

interface HostedProvider {
  readonly state: ProviderState;
  respond(request: Request): Promise<Response>;
}

function createHostedProvider(id: string): HostedProvider {
  const state = new ProviderState(id);
  return { state, respond: createProviderFetchHandler(state) };
}

/** A call after the node has closed must never settle, because an error would make the node try another provider. */
const neverSettle = <T>(): Promise<T> => new Promise(() => undefined);

const connectionLostError = (cause: unknown) =>
  new UpstreamError('peer closed connection without sending complete message body', undefined, { cause });

function streamOf(response: Response): UpstreamStream {
  return {
    status: response.status,
    header: (name) => response.headers.get(name) ?? undefined,
    body: {
      text: () => response.text(),
      async *[Symbol.asyncIterator]() {
        for await (const piece of response.body ?? []) yield Buffer.from(piece);
      },
    },
  };
}

export interface HostOptions {
  readonly ids: readonly string[];
  readonly names: ConfiguredNames;
  /** How the node waits before it repeats a call. */
  readonly pause: UpstreamClient['pause'];
  /** Receives a line for each completion and embedding. */
  readonly log: (line: string) => void;
}

export function hostProviders({ ids, names, pause, log }: HostOptions): HostedProviders {
  const providers = new Map(ids.map((id) => [id, createHostedProvider(id)]));
  const requests: ProviderRequest[] = [];
  const closed = new AbortController();

  const findProvider = (id: string): HostedProvider => {
    const found = providers.get(id);
    if (found === undefined)
      throw new Error(
        `Failed to find the provider ${id}: the node has no provider with that id. Please use one of ${[...providers.keys()].join(', ')}.`,
      );
    return found;
  };

  const open = async ({ provider, url, method, headers = {}, body, timeoutMs }: UpstreamCall): Promise<UpstreamStream> => {
    if (closed.signal.aborted) return neverSettle();
    const { state, respond } = findProvider(provider);
    if (state.behaviour.kind === 'refuse') throw new UpstreamError('All connection attempts failed');
    const text = body === undefined ? null : JSON.stringify(body);
    // A configuration may leave the address of a provider empty.
    const address = new URL(url, 'https://provider.invalid');
    if (text !== null) {
      requests.push({ provider, path: address.pathname, body: JSON.parse(text) });
      log(`${provider} receives ${text}`);
    }
    const signal = AbortSignal.any([closed.signal, AbortSignal.timeout(timeoutMs)]);
    const response = await respond(new Request(address, { method, headers, body: text, signal }));
    if (closed.signal.aborted) return neverSettle();
    if (signal.aborted) throw new UpstreamError('Request timed out.');
    return streamOf(response);
  };

  return {
    requests,
    behave(behaviour, provider) {
      const valid = parseBehaviour(behaviour);
      const chosen = provider === undefined ? [...providers.values()] : [findProvider(provider)];
      for (const { state } of chosen) state.behave(valid);
    },
    script(rules) {
      const script = parseScript(rules, ids);
      for (const problem of routeRuleProblems(script, names)) process.emitWarning(`In the script, ${problem}`);
      for (const { state } of providers.values()) state.script = script;
    },
    client: {
      open,
      async send(call) {
        const { status, header, body } = await open(call);
        const text = await body.text().catch((cause: unknown) => {
          throw connectionLostError(cause);
        });
        return { status, header, text };
      },
      pause,
      close: async () => closed.abort(),
    },
  };
}
