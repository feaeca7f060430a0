/** Recognizes the files that macOS and Windows add to a folder or a zip by themselves. Pure. */

/** Finder stores a file's attributes as `._name`: in a zip below `__MACOSX`, and on a USB stick beside the file. */
const MACOS = /(^|\/)(__MACOSX(\/|$)|(\._[^/]*|\.DS_Store)$)/;
/** A download that is copied into WSL gets a `name:Zone.Identifier`. Windows shows that colon as U+F03A. */
const WINDOWS = /(^|\/)(Thumbs\.db|desktop\.ini)$|[:\uf03a]Zone\.Identifier$/i;

/** `path` separates folders with `/`. */
export const isSystemFile = (path: string): boolean => MACOS.test(path) || WINDOWS.test(path);
