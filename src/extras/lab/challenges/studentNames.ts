/** Decides whether a column's title, or a text without a title, is plainly a person's name. Pure. */

/** `other` shows that its row is the header. `private` is a column that never holds a name. */
export type TitleKind = 'name' | 'partOfName' | 'other' | 'private' | 'unknown';

/** The words around `name` in a title, as in `Please enter your full name`. */
const FILLERS =
  /\b(?:what|is|please|enter|type|write|the|your|full|preferred|of|and|team|group|dein|ihr|votre|ton|tu|su|completo?|complet|et|und|y)\b|['’]s\b|[,/&]/g;
const PERSON = /\b(?:student|pupil|participant|member|partner)s?\b/g;
const PART =
  /\b(?:(?:first|given|middle|last|family) ?(?:names?)?|(?:sur|fore|vor|nach|familien)names?|prénom|apellidos?)(?= |$)/g;
const NAME = /\b(?:names?|nom|nombre)\b|^who$/g;
const OTHER = /^(?:timestamp|link|url|answer)s?$/;
const PRIVATE = /mail|feedback|comment|remark|\bnotes?\b|score|points|grade|phone|\?/;
const MAX_TITLE_LENGTH = 200;

/** Every word of the title counts, so that `Name [Score]` and `Any feedback for other students?` are no names. */
export function classifyTitle(title: string): TitleKind {
  if (title.length > MAX_TITLE_LENGTH) return 'private';
  const whole = title.normalize('NFC').toLowerCase().trim();
  // Forms add to a title: `Name (as on your card)`, `Your name: *`, and `Name2` for a second column of that title.
  const [, text = '', number] =
    /^(.*?)(?: (\d)|\d)?[\s:?*.]*$/s.exec(
      whole.replaceAll(/\s*\([^()]*\)/g, (note) => (PRIVATE.test(note) ? note : '')),
    ) ?? [];
  if (OTHER.test(text) && number === undefined) return 'other';
  const withoutParts = text.replaceAll(PART, '');
  const rest = withoutParts.replaceAll(NAME, '').replaceAll(PERSON, '');
  if (rest !== text && rest.replaceAll(FILLERS, '').trim() === '') {
    // `Student 1` and `Student 2` are a pair, whose names are both printed.
    const isPart = number !== undefined || text.match(PART)?.length === 1;
    return isPart ? 'partOfName' : 'name';
  }
  return PRIVATE.test(whole) ? 'private' : 'unknown';
}

const MAX_NAME_LENGTH = 80;
const MAX_WORD_COUNT = 8;
/** Names from a chat can have emoji. Controls are escaped when they are printed, and those of a wrong encoding are reported. */
const NAME_CHARACTERS = /^[\p{L}\p{M}\p{N}\p{Cf}\p{Emoji}\x80-\x9f\ufffd '’‘`´.,&+/_·・-]+$/u;
/** Such as `van`, `de` and `and`. */
const PARTICLE_LENGTH = 3;

export const hasAddress = (text: string): boolean => /@|:\/\//.test(text);

/** Whether each word is capitalised, apart from particles between them. Digits and scripts without case pass too. */
export function isWrittenAsName(text: string): boolean {
  const words = wordsOf(text);
  return (
    words.length > 0 &&
    words.every(
      (word, at) => !isLowerCase(word) || (word.length <= PARTICLE_LENGTH && at < words.length - 1),
    )
  );
}

/** Also accepts names that were typed carelessly, such as `anna müller`, but not a sentence. */
export function mayBeName(text: string): boolean {
  const words = wordsOf(text);
  const isShort = words.length <= 2 || (words.length <= 4 && words.every(isLowerCase));
  return isWrittenAsName(text) || (words.length > 0 && isShort && !text.endsWith('.'));
}

const isLowerCase = (word: string): boolean => /^\p{Ll}\P{Lu}*$/u.test(word);

/** Returns none if the text is too long for a name, or has characters that names do not have. */
function wordsOf(text: string): readonly string[] {
  if (text.length > MAX_NAME_LENGTH || !NAME_CHARACTERS.test(text)) return [];
  const words = text.split(' ');
  return words.length > MAX_WORD_COUNT ? [] : words;
}
