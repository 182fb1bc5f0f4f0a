/** Normalizes a hex string to lowercase without the 0x prefix. Other strings are returned unchanged. */
export const normalizeHex = (text: string): string =>
  /^(0x)?[\da-f]{16,}$/i.test(text) ? text.toLowerCase().replace(/^0x/, "") : text;
