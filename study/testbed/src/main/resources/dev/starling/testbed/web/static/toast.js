// Shows a brief message in a place where it covers no controls.

let timer;

export function toast(text, ok = true, ms = ok ? 3500 : 7000) {
  const box = document.getElementById('toast');
  box.textContent = text;
  box.className = ok ? 'toast' : 'toast no';
  box.hidden = false;
  if (box.matches(':popover-open')) {
    box.hidePopover();
  }
  box.showPopover(); // A popover also appears above dialogs.
  clearTimeout(timer);
  timer = setTimeout(() => { box.hidden = true; }, ms);
}
