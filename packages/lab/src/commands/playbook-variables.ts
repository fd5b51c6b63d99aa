import type { Lab } from '../api/lab.js';

/** Returns the shell variables that the commands in AISBF's debugging playbook use, so that those commands can be run against a lab. */
export function playbookVariables(lab: Lab): Readonly<Record<string, string>> {
  return {
    NODES: lab.nodes.map(({ url }) => url).join(' '),
    BALANCER: lab.internals.cluster.current().entry.url,
    STAGING: lab.staging.url,
    API_USER: 'admin',
    TOKEN: lab.env['AISBF_TOKEN_ADMIN'] ?? '',
    REDIS_URL: lab.env['AISBF_REDIS_URL'] ?? '',
  };
}

/** Returns the text of an option file for the `mysql` client, which cannot read its address from a variable. */
export function mysqlClientOptions(lab: Lab): string {
  const { hostname, port, username, password, pathname } = new URL(lab.env['AISBF_MYSQL_URL'] ?? '');
  const login = `[client]\nhost=${hostname}\nport=${port}\nuser=${username}\npassword=${password}\n`;
  return `${login}\n[mysql]\ndatabase=${pathname.slice(1)}\n`;
}
