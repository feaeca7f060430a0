/** Whether the user is typing, or has opened something. What happens in the room must then not change the view. */
export function isUserBusy(): boolean {
  const focused = document.activeElement;
  const hasText =
    focused instanceof HTMLTextAreaElement ||
    (focused instanceof HTMLInputElement &&
      ['text', 'search'].includes(focused.type) &&
      focused.value !== '');
  return (
    hasText || focused?.closest('[role=dialog], [role=menu], details[open]') instanceof Element
  );
}
