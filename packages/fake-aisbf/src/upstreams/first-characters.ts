/** Unlike `slice`, this never cuts an emoji in half. A node fails a reply with half a character. */
export const firstCharacters = (text: string, count: number): string => [...text].slice(0, count).join('');
