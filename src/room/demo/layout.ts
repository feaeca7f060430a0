/** The demo's data and names. Its clients use {@link DEMO_PATH} as their chroot, so they cannot recreate it. Pure. */

/**
 * The data of {@link DEMO_PATH}, which distinguishes the demo from a user's own znode. The number
 * is the format's version.
 */
export const DEMO_MARK = 'Tabkeeper demo 1';
/** The shortest time between a page's reads of {@link DEMO_PATH}. A user's own znode of that name may change often. */
export const DEMO_READ_INTERVAL_MS = 500;

/** The step at which the next suggestion is to change the colour. */
export const COLOUR_STEP = 2;

export const PHONE_NAMES: readonly string[] =
  'Otter Heron Fox Lynx Wren Badger Crane Dolphin Eagle Finch Gecko Hare Ibis Jaguar Koala Lemur Moose Newt Owl Panda Quail Robin Seal Tiger Urchin Vole Walrus Yak Zebra Puffin'.split(
    ' ',
  );
/** A name that is taken gets a number up to this, as in `Otter-2`. */
export const MAX_NAME_NUMBER = 99;
const PHONE_NAME = new RegExp(`^(${PHONE_NAMES.join('|')})(-\\d\\d?)?$`);

export const isPhoneName = (name: string): boolean => PHONE_NAME.test(name);

export const decodeText = (data: Uint8Array | null | undefined): string =>
  new TextDecoder().decode(data ?? new Uint8Array());

export const readStep = (data: Uint8Array | null | undefined): number =>
  Number(decodeText(data)) || 0;
