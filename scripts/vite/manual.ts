/** Renders the manual's Markdown files at build time, for the Docs page (`src/entries/docs`). */

import { Marked, type Token } from 'marked';
import { getHeadingList, gfmHeadingId } from 'marked-gfm-heading-id';
import { readFileSync } from 'node:fs';
import { posix, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';
import type { ManualPage } from '../../src/entries/docs/manualPage.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Stands for the image's URL, which only the bundler knows. */
const IMAGE_MARKER = /@image:([^"]+)/g;

/** In Markdown, a link to a lesson has the address that `npm start` serves. The app links to its own Learn page instead. */
const LOCAL_LEARN_PAGE = /^http:\/\/127\.0\.0\.1:8080\/learn(?=#)/;

const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"]/g, (character) => `&#${character.codePointAt(0)};`);

/** `docs/lab.md` is the page `lab`, and `CHANGELOG.md` is `changelog`. */
const pageName = (file: string): string =>
  file
    .replace(/^docs\//, '')
    .replace(/\.md$/, '')
    .toLowerCase();

/** The address within the Docs page, or null if the link points at a file that is not part of the manual. */
function resolveLink(href: string, file: string, learnPage: string): string | null {
  if (LOCAL_LEARN_PAGE.test(href)) return href.replace(LOCAL_LEARN_PAGE, learnPage);
  if (/^https?:/.test(href)) return href;
  const [path = '', heading] = href.split('#');
  const target = path === '' ? file : posix.join(posix.dirname(file), path);
  if (!target.endsWith('.md') || target === 'README.md') return null;
  return `#docs/${pageName(target)}${heading === undefined ? '' : `#${heading}`}`;
}

/** `file` is relative to the project's root. */
export function renderManualPage(markdown: string, file: string, hasImages: boolean): ManualPage {
  // Only the offline file has no images, and it contains the Learn page too.
  const learnPage = hasImages ? './learn.html' : '';
  const marked = new Marked(gfmHeadingId(), {
    renderer: {
      link({ href, tokens }: { href: string; tokens: Token[] }): string {
        const content = this.parser.parseInline(tokens);
        const url = resolveLink(href, file, learnPage);
        return url === null ? content : `<a href="${escapeHtml(url)}">${content}</a>`;
      },
      image: ({ href, text }) =>
        hasImages ? `<img src="@image:${href}" alt="${escapeHtml(text)}">` : '',
      // `tabindex` lets the keyboard scroll a wide block.
      code: ({ text }) => `<pre tabindex="0" translate="no"><code>${escapeHtml(text)}</code></pre>`,
      html: ({ text }) => (text.startsWith('<!--') ? '' : escapeHtml(text)),
    },
  });
  const html = marked
    .parse(markdown, { async: false })
    .replaceAll('<table>', '<div class="wide" tabindex="0"><table>')
    .replaceAll('</table>', '</table></div>');
  const headings = getHeadingList()
    .filter(({ level }) => level === 2)
    .map(({ id, raw }) => ({ id, text: raw }));
  return { html, headings };
}

/** Importing a `.md` file gives its `ManualPage`, and with `?title` only its title. */
export const manual = ({ hasImages }: { hasImages: boolean }): Plugin => ({
  name: 'manual',
  load: {
    filter: { id: /\.md(\?title)?$/ },
    handler(id) {
      const path = id.replace('?title', '');
      this.addWatchFile(path);
      const markdown = readFileSync(path, 'utf8');
      if (path !== id) return `export default ${JSON.stringify(/^# (.+)/.exec(markdown)?.[1])};`;
      const file = relative(ROOT, path).replaceAll(sep, '/');
      const { html, headings } = renderManualPage(markdown, file, hasImages);
      const imports: string[] = [];
      const htmlCode = JSON.stringify(html).replaceAll(IMAGE_MARKER, (_, image: string) => {
        const name = `image${imports.length}`;
        // The marker is followed by an escaped quote, whose backslash is part of the match.
        imports.push(`import ${name} from './${image.slice(0, -1)}';`);
        return `" + ${name} + "\\`;
      });
      return `${imports.join('\n')}\nexport default { html: ${htmlCode}, headings: ${JSON.stringify(headings)} };`;
    },
  },
});
