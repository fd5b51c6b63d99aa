import { afterAll, afterEach, beforeAll } from 'vitest';
import { deleteProviderLocks } from '../../../packages/lab/src/components/nodes/provider-locks.js';
import type { NodeSetup, ProviderJson, RotationJson } from '../../../packages/lab/src/generated-files/node-files.js';
import type { Subject } from './subject.js';

/** The fake providers behind every own member, and behind the member `spare`. */
export const FAILING = 'beta';
export const HEALTHY = 'gamma';

type Entry = RotationJson['providers'][number];

export const entry = (provider_id: string, weight: number, fields: Partial<Entry> = {}): Entry => ({
  provider_id,
  models: [{ name: 'm', weight }],
  ...fields,
});

export interface OwnMembers {
  /** Each is a copy of `FAILING` with these fields. The rotation of the same name has it first, and then `spare`. */
  readonly providers: Readonly<Record<string, Partial<ProviderJson>>>;
  /** Further such copies, without a rotation, which would hide the model listing of a provider of its name. */
  readonly alone?: OwnMembers['providers'];
  readonly rotations?: Readonly<Record<string, readonly Entry[]>>;
}

function withOwnMembers(setup: NodeSetup, { providers, alone, rotations }: OwnMembers): NodeSetup {
  const like = setup.providers[FAILING];
  if (like === undefined) throw new Error(`the lab has no provider ${FAILING}`);
  const usual = { ...like, endpoint: `http://${FAILING}.internal`, api_key_required: true, default_error_cooldown: 600 };
  const copies = Object.entries({ ...providers, ...alone, spare: { endpoint: `http://${HEALTHY}.internal` } }).map(
    ([id, fields]) => [id, { ...usual, id, name: id, models: [{ name: 'm' }, { name: 'other' }], ...fields }] as const,
  );
  const withSpare = Object.keys(providers).map((id) => [id, [entry(id, 10), entry('spare', 1)]] as const);
  const routes = [...withSpare, ...Object.entries(rotations ?? {})].map(
    ([id, entries]) => [id, { model_name: id, providers: entries }] as const,
  );
  return {
    ...setup,
    providers: { ...setup.providers, ...Object.fromEntries(copies) },
    rotations: { ...setup.rotations, ...Object.fromEntries(routes) },
  };
}

/** Gives every node these members during the surrounding suite. Each test has its own, because it may leave them locked or in cooldown. */
export function useOwnMembers(subject: () => Subject, members: OwnMembers): void {
  beforeAll(async () => {
    const { nodes } = subject().lab;
    for (const node of nodes) node.setup.put('own-members', (setup) => withOwnMembers(setup, members));
    await Promise.all(nodes.map((node) => node.restart()));
  });
  afterEach(() => subject().lab.upstreams.revert());
  afterAll(async () => {
    const { nodes } = subject().lab;
    for (const node of nodes) node.setup.drop('own-members');
    await Promise.all(nodes.map((node) => node.stop()));
    await Promise.all(nodes.map(deleteProviderLocks));
    await Promise.all(nodes.map((node) => node.restart()));
  });
}

/** The SDK waits as long as `Retry-After` says before it repeats a call. */
export const failWith = ({ lab }: Subject, status: number | 'refuse'): Promise<unknown> =>
  lab.upstreams.behave(FAILING, status === 'refuse' ? { kind: 'refuse' } : { kind: 'status', status, retryAfter: 0.01 });
