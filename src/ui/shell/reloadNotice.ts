/** A notice above the page, with a Reload button. Plain DOM, since it also appears when the app's code is missing. */

export function showReloadNotice(id: string, text: string): void {
  if (document.getElementById(id) !== null) return;
  const reload = document.createElement('button');
  reload.textContent = 'Reload';
  reload.onclick = () => location.reload();
  const notice = document.createElement('p');
  notice.id = id;
  notice.className = 'reload-notice';
  notice.setAttribute('role', 'alert');
  notice.dataset['testid'] = id;
  notice.append(text, reload);
  document.body.prepend(notice);
}
