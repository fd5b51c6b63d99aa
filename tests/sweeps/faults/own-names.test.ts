/** Injects every fault into labs whose names, routes and settings are a team's own. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isEqual, partition } from 'es-toolkit';
import { afterAll, describe, expect, it, onTestFailed, vi } from 'vitest';
import { labSpecForOptions } from '../../../packages/lab/src/api/start-lab.js';
import { outageFaults } from '../../../packages/lab/src/faults/helpers/outages.js';
import { knownFaults } from '../../../packages/lab/src/faults/registry.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Fault, Lab } from '../../../packages/lab/src/model/lab.js';
import type { LabOptions } from '../../../packages/lab/src/model/lab-options.js';
import { LabUsageError } from '../../../packages/lab/src/support/errors.js';
import { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { chatAs, modelsOf } from '../../lab/client.js';
import { provider, TEAMS, type Team, teamLabOptions } from '../../support/team-labs.js';
import { faultNamed } from '../../support/with-fault.js';

const folder = mkdtempSync(join(tmpdir(), 'own-names-'));
afterAll(() => rmSync(folder, { recursive: true }));

const optionsOf = (name: string, team: Team): Promise<LabOptions> => teamLabOptions(team, join(folder, name));
const refuses = (options: LabOptions) => {
  const spec = labSpecForOptions(options);
  return (fault: Fault): boolean => fault.refusal?.(spec) !== undefined;
};

const [containerFaults, nativeFaults] = partition([...knownFaults, ...outageFaults], ({ engine }) => engine === 'docker');

/** A fault that works even in this lab, and takes no route, reads nothing of a team's files. One team's lab is enough for it. */
const BARE: Team = { nodes: 3, files: { providers: { providers: provider('legacy', { type: 'openai' }) }, aisbf: {} } };
const needsFiles = refuses(await optionsOf('bare', BARE));
const faultsOfFiles = nativeFaults.filter((fault) => fault.at === 'route' || needsFiles(fault));

/** `refusals` rises if a fault stops working in such a lab. Raise it only for a new fault that the lab cannot show. */
const SWEEPS = [
  { name: 'shop', team: TEAMS.shop, engine: 'native', faults: nativeFaults, refusals: 2 },
  { name: 'solo', team: TEAMS.solo, engine: 'native', faults: faultsOfFiles, refusals: 23 },
  { name: 'open', team: TEAMS.open, engine: 'native', faults: faultsOfFiles, refusals: 42 },
  { name: 'containers', team: { ...TEAMS.shop, nodes: 2 }, engine: 'docker', faults: containerFaults, refusals: 0 },
] as const;

/** Sends each route's chat to each node, as an application would. */
async function expectRoutesToWork(lab: Lab): Promise<void> {
  const chats = lab.nodes.flatMap(({ url }) => modelsOf(lab).map(({ identity, model }) => ({ url, identity, model })));
  expect(chats).not.toEqual([]);
  for (const { url, identity, model } of chats) {
    await expect.poll(async () => (await chatAs(lab, url, identity, model)).status, { message: `${model} at ${url}` }).toBe(200);
  }
}

/** docs/reference/faults.md names these as the faults that a running client misses. */
const CHANGE_CLIENT_OPTIONS = [
  'node-certificate-expired',
  'node-certificate-expires-soon',
  'username-differs',
  'tokens-exchanged',
  'wrong-route-prefix',
];

/** Returns the address and token of each identity, for the balancer and for each node. */
function everyClientOptions(lab: Lab) {
  const targets = [undefined, ...lab.nodes.map(({ id }) => id)];
  return lab.spec.identities.flatMap(({ id }) => targets.map((on) => lab.clientOptions(id, { on })));
}

for (const { name, team, engine, faults, refusals } of SWEEPS) {
  const options = { ...(await optionsOf(name, team)), engine };
  const [refused, accepted] = partition(faults, refuses(options));

  describe(name, () => {
    const reusable = new ReusableLab(options);
    afterAll(async () => {
      await reusable.drop();
      vi.unstubAllEnvs();
    });

    function getLab(): Promise<Lab> {
      // The project hides Docker from its labs.
      if (engine === 'docker') vi.stubEnv('DOCKER_HOST', undefined);
      return reusable.get();
    }

    it(`refuses ${refusals} of ${faults.length} faults, each with a reason and before it changes anything`, async () => {
      expect(refused.map(({ id }) => id)).toHaveLength(refusals);
      const lab = await getLab();
      for (const fault of refused) {
        const attempt = lab.inject(fault);
        await expect(attempt).rejects.toThrow(LabUsageError);
        await expect(attempt).rejects.toThrow(new RegExp(`^Failed to inject ${fault.id}: .+\\. Please (?!report).+\\.$`));
      }
      expect(lab.internals.activeFaults.size).toBe(0);
      await expectRoutesToWork(lab);
    });

    it.for(accepted.map(({ id }) => id))('%s is absent, is proven once injected, and leaves working routes behind', async (id) => {
      onTestFailed(() => reusable.drop());
      const lab = await getLab();
      const before = everyClientOptions(lab);
      await withFaults([faultNamed(lab, id)], async () => {
        expect(lab.internals.activeFaults.size).toBe(1);
        expect(isEqual(everyClientOptions(lab), before), 'clients keep their address and token').toBe(!CHANGE_CLIENT_OPTIONS.includes(id));
      });
      expect(everyClientOptions(lab)).toEqual(before);
      await expectRoutesToWork(lab);
    });
  });
}
