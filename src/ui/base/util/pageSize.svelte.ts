/** The size of the window in rem, which media queries cannot see in projector mode. */

const NARROW_REM = 48;
const TIGHT_REM = 72;
const SHORT_REM = 40;

class PageSize {
  /** Pixels per rem. */
  rem = $state(16);
  /** Too narrow for two panels side by side. */
  isNarrow = $state(false);
  /** The header's links must move closer together to leave room for a page's buttons. */
  isTight = $state(false);
  /** Too short for the cluster view with the logs below it. */
  isShort = $state(false);
  /** Projector mode is on, and the window is wide enough to give the picture the screen. */
  isOnProjector = $state(false);

  constructor() {
    const measure = (): void => {
      const rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
      this.rem = rem;
      this.isNarrow = innerWidth / rem < NARROW_REM;
      this.isOnProjector =
        document.documentElement.dataset['size'] === 'projector' && !this.isNarrow;
      this.isTight = innerWidth / rem < TIGHT_REM;
      this.isShort = innerHeight / rem < SHORT_REM;
    };
    measure();
    addEventListener('resize', measure);
  }
}

export const pageSize = new PageSize();
