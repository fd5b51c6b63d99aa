import { request } from '@octokit/request';
import type { Cluster } from 'aisbf-check';
import { type SendContext, ServiceError, type ServiceRequest, sendRequest } from 'aisbf-check/runs';
import { once } from 'es-toolkit';

export type Github = NonNullable<NonNullable<Cluster['notify']>['github']>;

const LABEL = 'aisbf-check';
const PAGE_SIZE = 100;
/** An unfiltered list is capped, because a repository may have thousands of issues. */
const MAX_UNFILTERED_PAGES = 3;

/** Returns the ServiceError that our `fetch` threw, which Octokit wraps in an error of its own. Other errors are returned unchanged. */
export const unwrapOctokitError = (error: unknown): unknown =>
  error instanceof Error && error.cause instanceof ServiceError ? error.cause : error;

/** Returns a client for the issues of a GitHub repository. It fetches each list of issues only once. */
export function createIssuesClient({ repository, token, api }: Github, context: SendContext) {
  const [owner = '', repo = ''] = repository.split('/');
  const fetch = async (url: string, init: ServiceRequest) =>
    new Response(await sendRequest(url, init, context), { headers: { 'content-type': 'application/json' } });
  const send = request.defaults({ baseUrl: api, headers: { authorization: `token ${token.reveal()}` }, request: { fetch } });

  async function list(filter: { readonly labels?: string; readonly creator?: string }, maxPages = Number.POSITIVE_INFINITY) {
    const fetchPage = async (page: number) =>
      (await send('GET /repos/{owner}/{repo}/issues', { owner, repo, ...filter, state: 'all', per_page: PAGE_SIZE, page })).data;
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
      return (await send('GET /user')).data.login;
    } catch (error) {
      const cause = unwrapOctokitError(error);
      if (cause instanceof ServiceError && !cause.failure.isTemporary) return undefined;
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
      const hasMark = ({ body }: { readonly body?: string | null }) => body?.includes(mark);
      return (await listLabelledIssues()).find(hasMark) ?? (await listOwnIssues()).find(hasMark);
    },
    async create(title: string, body: string): Promise<void> {
      await send('POST /repos/{owner}/{repo}/issues', { owner, repo, title, labels: [LABEL], body });
    },
    async comment(number: number, body: string): Promise<void> {
      await send('POST /repos/{owner}/{repo}/issues/{issue_number}/comments', { owner, repo, issue_number: number, body });
    },
    async setState(number: number, state: 'open' | 'closed'): Promise<void> {
      await send('PATCH /repos/{owner}/{repo}/issues/{issue_number}', { owner, repo, issue_number: number, state });
    },
  };
}

export type Issues = ReturnType<typeof createIssuesClient>;
