import { Secret } from '../model/secret.js';
import type { ProxySetting } from './cluster.js';

export function loginSecrets(setting: ProxySetting | undefined): readonly Secret[] {
  const logins = [setting?.http?.login, setting?.https?.login].filter((login) => login !== undefined);
  return logins.flatMap((login) => {
    const password = login.reveal().split(':').slice(1).join(':');
    return password === '' ? [login] : [login, new Secret(login.name, password)];
  });
}
