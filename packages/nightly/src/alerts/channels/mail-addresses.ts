import { type Complaint, type Io, terminalText } from 'aisbf-check/commands';
import type { Cluster } from 'aisbf-check/runs';

type Notify = Cluster['notify'];

/** Nodemailer's parser takes a user without a host for a name. */
const LOCAL_USER = /^[\w.+'-]+$/;

/** Reads the mailboxes of a text as Nodemailer will. */
export async function mailboxesIn(text: string) {
  const { default: parse } = await import('nodemailer/lib/addressparser');
  return parse(text, { flatten: true }).map(({ name, address }) => ({
    name,
    address,
    isLocalUser: address === '' && LOCAL_USER.test(name),
  }));
}

async function complaintsAbout(title: string, text: string): Promise<readonly Complaint[]> {
  const never = (value: string, why: string): Complaint => ({
    title,
    state: 'problem',
    detail: `"${value}" ${why}. Please write USER@HOST or NAME <USER@HOST>.`,
  });
  if (text.includes('${')) return [never(text, 'has a variable, which this key does not expand')];
  const mailboxes = await mailboxesIn(text);
  if (mailboxes.length === 0) return [never(text, 'is not a mail address')];
  return mailboxes
    .filter(({ address }) => address === '')
    .map(({ name, isLocalUser }) =>
      isLocalUser
        ? { title, state: 'note', detail: `"${name}" is a local user, which many mail servers reject. If yours does, write USER@HOST.` }
        : never(name, 'is not a mail address'),
    );
}

/** An address that can never work is a problem, and a local user is a note. Otherwise only the first alert would show either. */
export async function mailComplaints(notify: Notify): Promise<readonly Complaint[]> {
  if (notify?.email === undefined) return [];
  const { from, to } = notify.email;
  const complaints = [complaintsAbout('notify.email.from', from), ...to.map((text) => complaintsAbout('notify.email.to', text))];
  return (await Promise.all(complaints)).flat();
}

export async function warnOfMailAddresses(notify: Notify, { stderr }: Pick<Io, 'stderr'>): Promise<void> {
  for (const { title, detail } of await mailComplaints(notify)) stderr.write(terminalText(`Warning: ${title}: ${detail}\n`));
}
