/** A notice above the page, usually with a Reload button. Plain DOM, since it also appears when the app's code is missing. */

export function showReloadNotice(id: string, text: string): void {
  const reload = document.createElement('button');
  reload.textContent = 'Reload';
  reload.onclick = () => location.reload();
  showNotice(id, text, reload);
}

export function showNotice(id: string, ...content: readonly (string | Node)[]): void {
  if (document.getElementById(id) !== null) return;
  const notice = document.createElement('p');
  notice.id = id;
  notice.className = 'reload-notice';
  notice.setAttribute('role', 'alert');
  notice.dataset['testid'] = id;
  notice.append(...content);
  document.body.prepend(notice);
}
