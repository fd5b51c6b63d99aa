import type { Cluster } from 'aisbf-check/runs';
import { type SendContext, ServiceError, sendRequest } from 'aisbf-check/runs';
import { once } from 'es-toolkit';
import { z } from 'zod';

export type Github = NonNullable<NonNullable<Cluster['notify']>['github']>;

const LABEL = 'aisbf-check';
const PAGE_SIZE = 100;
/** An unfiltered list is capped, because a repository may have thousands of issues. */
const MAX_UNFILTERED_PAGES = 3;

const issuesSchema = z.array(
  z.object({
    number: z.number(),
    state: z.string(),
    body: z.string().nullish(),
    user: z.object({ type: z.string().optional() }).nullish(),
    pull_request: z.unknown().optional(),
  }),
);
const userSchema = z.object({ login: z.string().optional() });

/** Returns a client for the issues of a GitHub repository. It fetches each list of issues only once. */
export function createIssuesClient({ repository, token, api }: Github, context: SendContext) {
  const issuesPath = `/repos/${repository}/issues`;
  const headers = { accept: 'application/vnd.github+json', authorization: `token ${token.reveal()}` };
  const write = (method: 'POST' | 'PATCH', path: string, body: unknown) =>
    sendRequest(
      `${api}${path}`,
      { method, headers: { ...headers, 'content-type': 'application/json' }, body: JSON.stringify(body) },
      context,
    );

  async function read<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    const text = await sendRequest(`${api}${path}`, { method: 'GET', headers }, context);
    try {
      return schema.parse(JSON.parse(text));
    } catch (cause) {
      throw new ServiceError(`${new URL(api).host} does not respond as GitHub's API does`, { cause, advice: 'check notify.github.api' });
    }
  }

  async function list(filter: { readonly labels?: string; readonly creator?: string }, maxPages = Number.POSITIVE_INFINITY) {
    const query = new URLSearchParams({ ...filter, state: 'all', per_page: String(PAGE_SIZE) });
    const fetchPage = (page: number) => read(`${issuesPath}?${query}&page=${page}`, issuesSchema);
    const issues = await fetchPage(1);
    for (let page = 2; page <= maxPages; page += 1) {
      const wereAllPagesFull = issues.length === PAGE_SIZE * (page - 1);
      if (!wereAllPagesFull) break;
      issues.push(...(await fetchPage(page)));
    }
    // GitHub lists pull requests among the issues.
    return issues.filter((issue) => issue.pull_request === undefined);
  }

  /** Returns the name of the token's user, or undefined for the token of an app or a workflow job. */
  async function tokenUserName(): Promise<string | undefined> {
    try {
      return (await read('/user', userSchema)).login;
    } catch (error) {
      if (error instanceof ServiceError && !error.failure.isTemporary) return undefined;
      throw error;
    }
  }

  const listLabelledIssues = once(() => list({ labels: LABEL }));
  // Our issues may lack the label, because GitHub silently drops the labels of a user without push access
  // (https://docs.github.com/en/rest/issues/issues#create-an-issue). So we also search the issues that our token created.
  const listOwnIssues = once(async () => {
    const creator = await tokenUserName();
    if (creator !== undefined) return list({ creator });
    // The token of an app has no user name, so the issues of all bots count.
    const recentIssues = await list({}, MAX_UNFILTERED_PAGES);
    return recentIssues.filter(({ user }) => user?.type !== 'User');
  });

  return {
    async find(mark: string): Promise<{ readonly number: number; readonly state: string } | undefined> {
      const hasMark = ({ body }: { readonly body?: string | null | undefined }) => body?.includes(mark);
      return (await listLabelledIssues()).find(hasMark) ?? (await listOwnIssues()).find(hasMark);
    },
    async create(title: string, body: string): Promise<void> {
      await write('POST', issuesPath, { title, labels: [LABEL], body });
    },
    async comment(number: number, body: string): Promise<void> {
      await write('POST', `${issuesPath}/${number}/comments`, { body });
    },
    async setState(number: number, state: 'open' | 'closed'): Promise<void> {
      await write('PATCH', `${issuesPath}/${number}`, { state });
    },
  };
}

export type Issues = ReturnType<typeof createIssuesClient>;
