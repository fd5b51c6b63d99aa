import { sumBy } from 'es-toolkit';
import { Hono } from 'hono';
import { z } from 'zod';
import { behaviourSchema, dialectSchema, type ProviderReport } from './behaviour.js';
import type { ProviderServer } from './provider-server.js';
import { ProviderState } from './provider-state.js';
import { type ScriptRule, scriptSchema } from './script.js';

export interface HostedProvider {
  readonly state: ProviderState;
  readonly server: ProviderServer;
}

export function controlApp(providers: ReadonlyMap<string, HostedProvider>): Hono {
  const app = new Hono();
  app.get('/providers/:name', (context) => {
    const found = providers.get(context.req.param('name'));
    if (found === undefined) return context.notFound();
    const { state, server } = found;
    return context.json({ port: server.port, count: state.count, requests: [...state.requests] } satisfies ProviderReport);
  });
  app.put('/providers/:name/behaviour', async (context) => {
    const found = providers.get(context.req.param('name'));
    if (found === undefined) return context.notFound();
    const behaviour = behaviourSchema.parse(await context.req.json());
    found.state.behave(behaviour);
    await (behaviour.kind === 'refuse' ? found.server.refuse() : found.server.open());
    return context.body(null, 204);
  });
  app.put('/providers/:name/select', async (context) => {
    const found = providers.get(context.req.param('name'));
    if (found === undefined) return context.notFound();
    found.state.select = z.object({ modelId: z.string().nullable() }).parse(await context.req.json()).modelId;
    return context.body(null, 204);
  });
  app.put('/dialect', async (context) => {
    const { dialect } = z.object({ dialect: dialectSchema }).parse(await context.req.json());
    for (const { state } of providers.values()) state.dialect = dialect;
    return context.body(null, 204);
  });
  // The rules of `/expected-replies` follow those of `/script`. Setting one list keeps the other, and what is left of its `times`.
  const lists: (readonly ScriptRule[])[] = [[], []];
  for (const [index, path] of ['/script', '/expected-replies'].entries()) {
    app.put(path, async (context) => {
      lists[index] = scriptSchema.parse(await context.req.json());
      for (const { state } of providers.values()) state.script = lists.flat();
      return context.body(null, 204);
    });
  }
  app.post('/end-delays', (context) => context.json(sumBy([...providers.values()], ({ state }) => ProviderState.endDelays(state))));
  // Makes all providers respond normally again. The dialect and the script are kept.
  app.post('/revert', async (context) => {
    for (const { state, server } of providers.values()) {
      state.behave({ kind: 'answer' });
      state.select = null;
      await server.open();
    }
    return context.body(null, 204);
  });
  app.post('/clear-requests', (context) => {
    for (const { state } of providers.values()) ProviderState.clearRequests(state);
    return context.body(null, 204);
  });
  app.onError((error, context) => context.text(error.message, 400));
  return app;
}
