/**
 * Decides whether a column's title indicates a column of names, and whether a text in an untitled
 * column is clearly a person's name. Pure.
 */

/**
 * What a column's title says about the column. `other` is a known title such as `Link` or `Timestamp`, which
 * identifies the header row. `private` is a title such as `Email` or `Feedback`, whose column never holds a name.
 */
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

/**
 * Classifies a column's title. Every word must fit a title for names, so `Name [Score]` and `Any feedback for other
 * students?` do not count as name columns.
 */
export function classifyTitle(title: string): TitleKind {
  if (title.length > MAX_TITLE_LENGTH) return 'private';
  const whole = title.normalize('NFC').toLowerCase().trim();
  // Remove the suffixes that forms add to a title: `Name (as on your card)`, `Your name: *`, and `Name2` for a second
  // column with the same title.
  const [, text = '', number] =
    /^(.*?)(?: (\d)|\d)?[\s:?*.]*$/s.exec(
      whole.replaceAll(/\s*\([^()]*\)/g, (note) => (PRIVATE.test(note) ? note : '')),
    ) ?? [];
  if (OTHER.test(text) && number === undefined) return 'other';
  const withoutParts = text.replaceAll(PART, '');
  const rest = withoutParts.replaceAll(NAME, '').replaceAll(PERSON, '');
  if (rest !== text && rest.replaceAll(FILLERS, '').trim() === '') {
    // Columns such as `Student 1` and `Student 2` belong to one team, so both count as parts of the name.
    const isPart = number !== undefined || text.match(PART)?.length === 1;
    return isPart ? 'partOfName' : 'name';
  }
  return PRIVATE.test(whole) ? 'private' : 'unknown';
}

const MAX_NAME_LENGTH = 80;
const MAX_WORD_COUNT = 8;
/**
 * The characters that a name may contain. Emoji are allowed because names from a chat can have
 * them. Invisible characters and the artefacts of a wrong encoding are allowed too. Invisible
 * characters are escaped when printed.
 */
const NAME_CHARACTERS = /^[\p{L}\p{M}\p{N}\p{Cf}\p{Emoji}\x80-\x9f\ufffd '’‘`´.,&+/_·・-]+$/u;
/** The longest lowercase word that a capitalised name may contain, such as `van`, `de` or `and`. */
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

/**
 * Splits a possible name into words. Returns no words if the text is too long for a name, or has characters that
 * names do not have.
 */
function wordsOf(text: string): readonly string[] {
  if (text.length > MAX_NAME_LENGTH || !NAME_CHARACTERS.test(text)) return [];
  const words = text.split(' ');
  return words.length > MAX_WORD_COUNT ? [] : words;
}
