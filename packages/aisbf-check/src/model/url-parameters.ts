/** A query, a fragment or a parameter such as `;jsessionid=` may hold a session, or a code for a login. */
export const withoutParameters = (url: string): string => url.replace(/[?#].*/s, '').replace(/(;|%3B)[^/]*/gi, '');

export function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
