import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Lab, startLab } from 'aisbf-check-lab';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { enableProvider, endCooldownTests } from '../../support/end-cooldown.js';
import { resetIsolatesTests } from '../../support/reset-isolates.js';

const SYSTEM_LOG_FOLDER = '/var/log/aisbf';
const hadSystemLogFolder = existsSync(SYSTEM_LOG_FOLDER);
let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native', nodeKind: 'real' });
});
afterAll(() => lab?.stop());

// These tests only read, so they need no lab of their own.
describe('a new lab of released nodes', () => {
  it('writes the log of each node to its own HOME, not to the system folder', () => {
    for (const node of [...lab.nodes, lab.staging]) {
      expect(existsSync(join(node.home, '.local', 'var', 'log', 'aisbf', 'aisbf.log'))).toBe(true);
    }
    expect(existsSync(SYSTEM_LOG_FOLDER)).toBe(hadSystemLogFolder);
  });

  it('uses the tables that the release itself created', async () => {
    for (const { schema } of Object.values(lab.spec.environments)) {
      const rows = await lab.mysql.root('SELECT COUNT(*) AS n FROM information_schema.tables WHERE table_schema = ?', [schema]);
      expect(Number(rows[0]?.['n'])).toBe(54);
    }
    for (const node of [...lab.nodes, lab.staging]) expect(existsSync(join(node.home, '.aisbf', 'aisbf.db'))).toBe(false);
  });
});

resetIsolatesTests(() => lab);
endCooldownTests(() => lab);

it('does not let a user in MySQL enable a shared provider', async () => {
  const admin = lab.spec.identities.find(({ role }) => role === 'admin') ?? expect.unreachable();
  const { url } = lab.node('aisbf-1');
  // A user's dashboard password is their token.
  const { all, exitCode } = await enableProvider([url], admin.username ?? '', lab.token(admin.name));
  expect(all).toContain(`${url}: 500`);
  expect(exitCode).toBe(1);
});
