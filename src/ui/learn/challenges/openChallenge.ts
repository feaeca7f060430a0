/** The address that leads to a challenge. Small: the lab's page loads it from the start. */

const IN_ADDRESS = /[#&]challenge=([\w-]+)/;

/** The id of the challenge that an address's fragment names; null: none. */
export const challengeIn = (fragment: string): string | null =>
  IN_ADDRESS.exec(fragment)?.[1] ?? null;

export const challengeFragment = (id: string): string => `#challenge=${id}`;
