import { once } from 'node:events';
import { connect } from 'node:net';
import type { Cluster } from 'aisbf-check';
import { terminalText } from 'aisbf-check/commands';
import { causeOf, ServiceError } from 'aisbf-check/runs';
import { detailsOf, titleOf } from '../alert-text.js';
import type { Channel } from './channel.js';

/** Reduces a text to one line, because a line break would start another mail header (https://www.rfc-editor.org/rfc/rfc5322#section-2.2). */
export const mailHeader = (text: string): string => terminalText(text).replace(/\s+/g, ' ').trim();

type Email = NonNullable<NonNullable<Cluster['notify']>['email']>;

/**
 * Nodemailer has a timeout for each step but no overall one, and cannot abort a mail. We therefore open the socket ourselves, and the signal
 * closes it. The default ports are Nodemailer's (https://nodemailer.com/extras/smtp-connection/, "Options reference").
 */
async function transportTo(url: string, signal: AbortSignal) {
  const { createTransport } = await import('nodemailer');
  return createTransport({
    url,
    getSocket({ host, port, secure, localAddress }, done) {
      const connection = connect({ host, port: Number(port) || (secure ? 465 : 587), localAddress, signal });
      // Nodemailer reports errors while it uses the connection; the abort may come later.
      connection.on('error', () => undefined);
      once(connection, 'connect').then(() => done(null, { connection }), done);
    },
  });
}

/** SMTP's 4xx is temporary, its 5xx permanent (RFC 5321, 4.2.1 "Reply Code Severities and Theory"). */
function toServiceError(cause: unknown): ServiceError {
  const status = cause instanceof Error && 'responseCode' in cause ? Number(cause.responseCode) : undefined;
  // An error without a status stops all deliveries on this channel. A failed login for each message could lock the account.
  if (cause instanceof Error && 'code' in cause && cause.code === 'EAUTH')
    return new ServiceError(causeOf(cause), { cause, isTemporary: status !== undefined && status < 500 });
  return new ServiceError(
    causeOf(cause),
    status === undefined ? { cause, isTemporary: true } : { cause, status, isTemporary: status < 500 },
  );
}

/** Sends one email for each alert. */
export const email = ({ smtp, from, to }: Email): Channel => ({
  name: 'email',
  async send(alert, { signal: limit, warn }) {
    if (!/^smtps?:\/\//i.test(smtp.reveal())) throw new ServiceError('not a valid address: it must begin with smtps:// or smtp://');
    const finished = new AbortController();
    const signal = AbortSignal.any([limit, finished.signal]);
    const transport = await transportTo(smtp.reveal(), signal);
    const mail = { from, to: [...to], subject: mailHeader(titleOf(alert)), text: terminalText(`${detailsOf(alert).join('\n')}\n`) };
    try {
      signal.throwIfAborted();
      const { rejected } = await Promise.race([transport.sendMail(mail), once(signal, 'abort').then(() => Promise.reject(signal.reason))]);
      // Nodemailer reports success as long as one recipient was accepted.
      for (const address of rejected)
        warn(`Failed to send mail to ${address}: the mail server rejected this recipient. Please check notify.email.to.`);
    } catch (cause) {
      throw limit.aborted ? new ServiceError('no response from the mail server (timed out)', { cause }) : toServiceError(cause);
    } finally {
      transport.close();
      finished.abort();
    }
  },
});
