/** Whether the user has hidden the tour. In a file of its own, so that a page without the tour does not load it. */

export const TOUR_KEY = 'tabkeeper.tour';
export const HIDDEN = 'hidden';

export const isTourHidden = (): boolean => localStorage.getItem(TOUR_KEY) === HIDDEN;
/** Shows the tour. If it was hidden, it starts from the beginning. */
export const showTour = (): void => {
  if (isTourHidden()) localStorage.removeItem(TOUR_KEY);
};
