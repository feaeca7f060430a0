/** The size of a rem in pixels, for views that compute positions themselves and must grow with the page's text. */

class PageSize {
  rem = $state(16);

  constructor() {
    const measure = (): void => {
      this.rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
    };
    measure();
    addEventListener('resize', measure);
  }
}

export const pageSize = new PageSize();
