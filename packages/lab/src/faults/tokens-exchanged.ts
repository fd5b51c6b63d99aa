import { identityOf, type LabSpec } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { declared, editIdentity } from './edit-identity.js';
import { expected, suspect, symptoms } from './expect.js';

const users = ({ identities }: LabSpec): readonly string[] => identities.filter(({ kind }) => kind === 'user').map(({ id }) => id);

/** The next user of the lab; the first one after the last. */
function partnerOf(spec: LabSpec, target: string): string {
  const all = users(spec);
  return all[(all.indexOf(target) + 1) % all.length] ?? target;
}

/** Two users' secrets were put in each other's place where the apps and the cluster file get them. */
export const tokensExchanged = defineFault({
  id: 'tokens-exchanged',
  title: 'the secrets of two users are exchanged',
  released: true,
  at: 'user',
  targets: (spec) => (users(spec).length > 1 ? users(spec) : []),
  cluster(document, { lab, place: target }) {
    const [one, other] = [target, partnerOf(lab.spec, target)].map((id) => declared(document, identityOf(lab.spec, id).name));
    if (one === undefined || other === undefined) return document;
    const half = editIdentity(document, one.id, (identity) => ({ ...identity, token: other.token }));
    return editIdentity(half, other.id, (identity) => ({ ...identity, token: one.token }));
  },
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const { username, token } = declared(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const [row] = await lab.mysql.root(
      `SELECT u.username FROM ${schema}.user_api_tokens t JOIN ${schema}.users u ON u.id = t.user_id WHERE t.token = ?`,
      [lab.env[token.replaceAll(/[${}]/g, '')] ?? ''],
    );
    const owner = String(row?.['username']);
    const isPartner = owner === identityOf(lab.spec, partnerOf(lab.spec, target)).username;
    return { inForce: isPartner && owner !== username, seen: `the cluster file gives ${username} a token of ${owner}` };
  },
  expect: (spec, target) =>
    expected(symptoms.tokenHere, 'auth', 'credentials', ...[target, partnerOf(spec, target)].map((id) => suspect.identity(spec, id))),
});
