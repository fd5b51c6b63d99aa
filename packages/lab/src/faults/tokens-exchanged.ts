import { identityOf, type LabSpec } from '../spec/spec.js';
import { defineFault } from './define-fault.js';
import { editIdentity, findDeclaredIdentity } from './edit-identity.js';
import { expectedFinding, suspect, symptoms } from './expect.js';

const userIds = ({ identities }: LabSpec): readonly string[] => identities.filter(({ kind }) => kind === 'user').map(({ id }) => id);

/** Returns the user whose token is swapped with the target's: the next user of the lab, wrapping around. */
function partnerOf(spec: LabSpec, target: string): string {
  const ids = userIds(spec);
  return ids[(ids.indexOf(target) + 1) % ids.length] ?? target;
}

/**
 * Fault: the tokens of 2 users were swapped in the applications' secrets. The lab swaps them in the cluster file. The proof looks up in
 * MySQL who owns the token that the file gives to the target.
 */
export const tokensExchanged = defineFault({
  id: 'tokens-exchanged',
  title: 'the secrets of two users are exchanged',
  released: true,
  at: 'user',
  targets: (spec) => (userIds(spec).length > 1 ? userIds(spec) : []),
  cluster(document, { lab, place: target }) {
    const [first, second] = [target, partnerOf(lab.spec, target)].map((id) =>
      findDeclaredIdentity(document, identityOf(lab.spec, id).name),
    );
    if (first === undefined || second === undefined) return document;
    const halfSwapped = editIdentity(document, first.id, (identity) => ({ ...identity, token: second.token }));
    return editIdentity(halfSwapped, second.id, (identity) => ({ ...identity, token: first.token }));
  },
  async prove({ lab, place: target }) {
    const { schema } = lab.spec.environments.production;
    const { username, token } = findDeclaredIdentity(lab.internals.cluster.current(), identityOf(lab.spec, target).name);
    const [row] = await lab.mysql.root(
      `SELECT u.username FROM ${schema}.user_api_tokens t JOIN ${schema}.users u ON u.id = t.user_id WHERE t.token = ?`,
      // The cluster file holds `${NAME}`, a reference to an environment variable.
      [lab.env[token.replaceAll(/[${}]/g, '')] ?? ''],
    );
    const owner = String(row?.['username']);
    const isPartner = owner === identityOf(lab.spec, partnerOf(lab.spec, target)).username;
    return { inForce: isPartner && owner !== username, seen: `the cluster file gives ${username} a token of ${owner}` };
  },
  expect: (spec, target) =>
    expectedFinding(
      symptoms.tokenWorksHereNotThere,
      'auth',
      'credentials',
      ...[target, partnerOf(spec, target)].map((id) => suspect.identity(spec, id)),
    ),
});
